#include "connect/worker/state/durable_store.hpp"

#include "base/text/ascii.hpp"
#include "connect/data/memory_store.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/state/chunked_map.hpp"
#include "connect/worker/state/restore.hpp"

namespace weir::connect::state {
namespace {

class file_store final : public durable_store {
  public:
    file_store(store_options options, std::unique_ptr<state_file> file, restored_state restored)
        : file_(std::move(file)),
          cells_(*file_, std::move(options.send), restored.end_offset, options.memory_bytes / 2),
          entries_(cells_),
          usage_(std::move(restored.usage)),
          bytes_max_(options.bytes_max) {
        for (const auto& [space, used] : usage_)
            bytes_ += used.bytes;
    }

    optional_bytes get(std::string_view key) override { return entries_.get(key); }
    void put(std::string_view key, std::string_view value) override { write(key, value); }
    void erase(std::string_view key) override { write(key, std::nullopt); }
    std::optional<data::state_entry> seek(std::string_view key) override {
        return entries_.seek(key);
    }
    std::optional<data::state_entry> next() override { return entries_.next(); }
    usage_map usage() const override { return usage_; }
    bool has_failed() const override { return failure().has_value(); }

    bool has_changes() const override { return cells_.has_changes(); }
    bool send_changes() override {
        cells_.send_changes(usage_);
        return !has_failed();
    }
    void on_committed() override { cells_.on_committed(); }
    const std::optional<store_failure>& failure() const override { return file_->failure(); }

  private:
    void write(std::string_view key, optional_bytes value) {
        const auto previous_size = entries_.write(key, value);
        const std::int64_t keys = (value ? 1 : 0) - (previous_size ? 1 : 0);
        const auto growth = keys * std::ssize(key) + std::ssize(value.value_or("")) -
                            static_cast<std::int64_t>(previous_size.value_or(0));
        if (has_failed() || (keys == 0 && growth == 0)) return;
        const auto space = data::space_of_key(key);
        auto& used = usage_[space];
        used.keys += keys;
        used.bytes += growth;
        if (used.keys == 0) usage_.erase(space);
        bytes_ += growth;
        if (growth > 0 && bytes_ > bytes_max_) file_->fail({store_errc::too_large});
    }

    std::unique_ptr<state_file> file_;
    logged_map cells_;
    chunked_map entries_;
    usage_map usage_;
    std::int64_t bytes_ = 0;
    std::int64_t bytes_max_;
};

std::string stored_name(std::string_view group) {
    if (group.size() <= 238 && pipeline::is_topic_name(group)) return std::string(group);
    std::string name;
    for (const char letter : group.substr(0, 100))
        name += base::is_alphanumeric(letter) ? letter : '-';
    return name + '-' + base::to_hex(id_of(group));
}

}  // namespace

store_result<std::unique_ptr<durable_store>> durable_store::open(store_options options,
                                                                 changelog_reader& changelog) {
    const auto half = options.memory_bytes / 2;
    auto file = std::make_unique<state_file>(state_directory(options.data_dir, options.group), half,
                                             options.is_stopping);
    auto restored = restore_file(*file, changelog, state_topic_name(options.group), half);
    if (!restored) return std::unexpected(restored.error());
    return std::make_unique<file_store>(std::move(options), std::move(file), std::move(*restored));
}

std::string state_topic_name(std::string_view group) {
    return std::string(pipeline::state_topic_prefix) + stored_name(group);
}

std::string state_directory(const std::string& data_dir, std::string_view group) {
    return data_dir.empty() ? "" : data_dir + "/state/" + stored_name(group);
}

}  // namespace weir::connect::state
