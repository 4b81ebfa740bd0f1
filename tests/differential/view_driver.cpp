// Runs stateful SQL for views_differential_test.py, over topics and a store in memory. Each line of
// the input is a scenario, a JSON array of commands. The reply is a line with an item per publish.
#include <iostream>

#include "base/json/value.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/memory_store.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::transforms::views {
namespace {

namespace data = connect::data;
using document = base::json::value;

constexpr int partitions_per_topic = 2;

class scenario final : data::result_listener {
  public:
    // After an error, the last item is its reason.
    document run(const document& commands) {
        for (const auto& each : commands.items()) {
            const auto name = each["do"].string();
            safe_points_left_ = each["safe_points"].integer().value_or(0);
            clock_us_ = each["now_us"].integer().value_or(clock_us_);
            if (name == "open") open(each);
            if (name == "write") log_.push_back(&each);
            if (name == "read") read(*each["count"].integer());
            if (name == "save" && check(transform_->save())) committed_ = store_;
            if (name == "publish") publish(each["is_last"].is_true());
            if (error_.empty()) continue;
            steps_.push_back(error_);
            break;
        }
        return steps_;
    }

  private:
    template <class Outcome>
    bool check(const Outcome& outcome) {
        if (!outcome) error_ = outcome.error().problem.reason;
        return outcome.has_value();
    }

    // Like a start after a crash: what was not committed is lost.
    void open(const document& command) {
        const data::stream_definition definition{.sql = std::string(command["sql"].string()),
                                                 .to = "out",
                                                 .is_tolerant = command["is_tolerant"].is_true(),
                                                 .emits_once = command["emits_once"].is_true(),
                                                 .grace_us = *command["grace_us"].integer()};
        const query_output output{
            .on_columns = [this](auto columns) { columns_.assign(columns.begin(), columns.end()); },
            .on_row = [this](auto row) { return on_query_row(row); }};
        auto made = command["is_query"].is_true()
                        ? make_query(definition, output)
                        : make_transform_with_cache(definition, command["cache_bytes"].integer());
        if (!made || (*made)->stateful() == nullptr) {
            error_ = made ? "the SQL is stateless" : made.error().front().reason;
            return;
        }
        transform_.reset(made->release()->stateful());
        store_ = committed_;
        std::vector<data::partition_facts> facts;
        for (const auto& [topic, is_table] : command["topics"].members()) {
            if (std::ranges::count(transform_->routes(), topic, &data::stream_route::from) == 0)
                continue;
            for (int index = 0; index < partitions_per_topic; ++index)
                facts.push_back(
                    {.topic = topic, .partition = index, .is_table = is_table.is_true()});
        }
        if (!check(transform_->open(store_, *this))) return;
        if (const auto assigned = transform_->assign(facts); check(assigned)) inputs_ = *assigned;
        lag_ = *command["lag"].integer();
        if (command["is_query"].is_true()) inspect_newest();
    }

    // As `weir sql` does, to learn the types.
    void inspect_newest() {
        for (auto offset = std::ssize(log_); offset-- > 0;) {
            for (auto* each : inputs_) {
                if (is_in(*each, offset)) check(transform_->inspect(*each, record_at(offset)));
            }
        }
    }

    bool is_in(const data::input_partition& of, std::int64_t offset) const {
        const auto& record = *log_[offset];
        return record["topic"].string() == of.topic &&
               record["partition"].integer() == of.partition;
    }

    // A record's offset is its index in the log, so offsets have gaps as after compaction.
    std::optional<std::int64_t> next_offset(const data::input_partition& of) const {
        for (auto offset = of.next_offset; offset < std::ssize(log_); ++offset) {
            if (is_in(of, offset)) return offset;
        }
        return std::nullopt;
    }

    // Inputs of unknown kind come first, then tables, then streams.
    void read(std::int64_t count) {
        for (; count > 0 && error_.empty(); --count) {
            transform_->take_rewind();
            std::map<std::pair<data::input_role, std::int64_t>, data::input_partition*> ready;
            for (auto* each : inputs_) {
                const auto offset = next_offset(*each);
                if (!offset) continue;
                if (each->role != data::input_role::stream || transform_->may_take(*each, *offset))
                    ready[{each->role, *offset + each->partition * lag_}] = each;
            }
            if (ready.empty()) return;
            take(*ready.begin()->second);
        }
    }

    // Valid until the next call.
    data::topic_record record_at(std::int64_t offset) {
        const auto& written = *log_[offset];
        data::topic_record record{.topic = written["topic"].string(),
                                  .partition = static_cast<int>(*written["partition"].integer()),
                                  .offset = offset,
                                  .timestamp_ms = offset + 1,
                                  .key = written["key"].string()};
        if (written["value"].is_string()) record.value = written["value"].string();
        data::row_types types;
        std::string letters;
        for (const auto& [name, letter] : written["types"].members()) {
            types.columns.push_back({name, {}});
            letters += letter.string();
        }
        types.role = record.topic.ends_with("events") ? data::record_role::result : types.role;
        types.is_exact = true;  // asks for version 2; the letters replace this flag
        types_ = data::write_types_headers(types).back();
        types_ = types_.substr(0, types_.find('?')) + letters;
        header_ = {data::types_header, types_};
        if (!letters.empty()) record.headers = {&header_, 1};
        return record;
    }

    void take(data::input_partition& from) {
        const auto record = record_at(*next_offset(from));
        if (from.role == data::input_role::unknown) {
            if (!check(transform_->inspect(from, record))) return;
            if (from.role != data::input_role::unknown) return;
        }
        check(transform_->take(from, record, clock_us_));
    }

    void publish(bool is_last) {
        do {
            read(INT64_MAX);
            if (is_last) transform_->end_input();
            if (!error_.empty() || !check(transform_->publish(clock_us_))) return;
        } while (transform_->take_rewind());
        committed_ = store_;
        auto state = document::object();
        for (const auto& [space, usage] : store_.usage()) {
            const auto name = transform_->space_name(space);
            state.set(name, usage.keys + state[name].integer().value_or(0));
        }
        const auto blocked = transform_->status().blocked;
        steps_.push_back(document::object({{"records", std::exchange(records_, document::array())},
                                           {"late", std::exchange(late_, document::array())},
                                           {"errors", std::exchange(row_errors_, 0)},
                                           {"blocked", blocked ? blocked->reason : ""},
                                           {"state", state}}));
    }

    bool on_query_row(std::span<const sql::datum> row) {
        data::arena memory;
        sql::call_context in{.memory = memory};
        std::vector<sql::json> pairs;
        for (std::size_t index = 0; index < row.size(); ++index) {
            pairs.push_back(data::make_string(columns_[index].name));
            if (!to_json(in, columns_[index].is, row[index], pairs.emplace_back())) return false;
        }
        std::string text;
        sql::append_json(data::make_map(pairs), text);
        return on_result({.value = text});
    }

    bool on_result(const data::topic_record& result) override {
        if (result.topic == "other") return true;
        records_.push_back(document::array_of(std::array{
            result.key ? *result.key : document(), result.value ? *result.value : document()}));
        return true;
    }
    void on_row_error(const data::row_error&) override { ++row_errors_; }
    void on_late(const data::topic_record& record, std::int64_t) override {
        late_.push_back(*record.key);
    }
    void on_rebuild(std::string_view) override {}
    void on_safe_point() override {
        if (safe_points_left_-- > 0) committed_ = store_;
    }

    std::vector<const document*> log_;
    data::memory_store store_;
    data::memory_store committed_;
    std::unique_ptr<data::stateful_transform> transform_;
    std::vector<data::input_partition*> inputs_;
    std::vector<sql::result_column> columns_;
    std::int64_t clock_us_ = 2'000'000'000'000'000;
    std::int64_t safe_points_left_ = 0;
    std::int64_t lag_ = 0;  // by how many offsets partition 1 is read behind partition 0
    std::string types_;
    data::record_header header_;
    std::string error_;
    document steps_ = document::array();
    document records_ = document::array();
    document late_ = document::array();
    int row_errors_ = 0;
};

}  // namespace
}  // namespace weir::transforms::views

int main() {
    using namespace weir::transforms::views;
    std::ios::sync_with_stdio(false);
    for (std::string line; std::getline(std::cin, line);) {
        const auto commands = document::parse(line);
        if (!commands) return 2;
        std::cout << scenario().run(*commands).dump() << '\n' << std::flush;
    }
}
