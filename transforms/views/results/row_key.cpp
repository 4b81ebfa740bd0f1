#include "transforms/views/results/row_key.hpp"

#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/function_table.hpp"

namespace weir::transforms::views {
namespace {

class row_key_operator final : public row_operator {
  public:
    explicit row_key_operator(const operator_setup& setup)
        : row_operator(setup), plan_(std::get<row_key_plan>(node_.details)) {}

    void push(std::int64_t weight, std::size_t) override {
        const auto hash = hash_of_row();
        if (!plan_.counts_copies) return emit_with(hash, weight);
        begin_key(node_.input(), key_);
        key_ += hash;
        const auto stored = in_.store.get(key_);
        const auto before = stored ? read_counted({key_, *stored}, in_.is_damaged).count : 0;
        in_.is_damaged = in_.is_damaged || before + weight < 0;
        write_counted(in_.store, {key_, key_.size(), before + weight});
        const auto [low, high] = std::minmax({before, before + weight});
        for (auto copy = low + 1; copy <= high && !in_.store.has_failed(); ++copy)
            emit_with(fmt::format("{}-{}", hash, copy), weight > 0 ? 1 : -1);
    }

    void close(std::int64_t watermark_us) override {
        const auto last = plan_.counts_copies ? closed_keys(watermark_us) : "";
        if (!last.empty()) erase_range(in_.store, {prefix_, last});
    }

  private:
    // The letter keeps a reader from taking the key for a JSON number.
    std::string hash_of_row() {
        constexpr std::size_t hash_bytes = 16;
        key_.clear();
        append_number(static_cast<std::int64_t>(plan_.statement), key_);
        if (const auto& window = node_.input().window) in_.append_key({window->end}, key_);
        if (plan_.counts_copies) {
            in_.append_row(node_.group, key_);
        } else {
            in_.append_key(node_.group, key_);
        }
        sql::call_context context{.memory = in_.memory};
        const auto bytes = sql::text_datum(key_);
        datum digest;
        in_.is_damaged = !sha256_(context, &bytes, digest) || in_.is_damaged;
        return "r" + base::to_hex(digest.text().substr(0, hash_bytes));
    }

    void emit_with(const std::string& key, std::int64_t weight) {
        const data::arena::scope temporary(in_.memory);
        in_.row[node_.into] = sql::text_datum(key);
        emit(weight);
    }

    const row_key_plan& plan_;
    const sql::call_function sha256_ = sql::functions_named("sha256").front().run;
    std::string key_;
};

}  // namespace

operator_pointer make_row_key(const operator_setup& setup) {
    return std::make_unique<row_key_operator>(setup);
}

}  // namespace weir::transforms::views
