// The source's part of `weir plan` and `weir reset`. It opens the source on a copy of its position
// and reports what that has queued, so it makes the same decisions as a task. Blocks.

#include "base/text/lists.hpp"
#include "connectors/mysql/source/resume.hpp"
#include "connectors/mysql/source/source.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

// The tables to which one step applies.
class table_names {
  public:
    void add(const table_state& table) {
        constexpr std::size_t shown_max = 8;
        if (++count_ > shown_max) return;
        const auto size = table.rows_estimate > 0
                              ? " (about " + std::to_string(table.rows_estimate) + " rows)"
                              : "";
        shown_.push_back(table.name.text() + size);
    }
    void report(const sdk::change& change, weir_effect effect, const std::string& before,
                std::string_view remedy = {}) const {
        const auto rest = count_ > shown_.size()
                              ? " and " + std::to_string(count_ - shown_.size()) + " more"
                              : "";
        if (count_ > 0) change.report(effect, before + base::join(shown_, ", ") + rest, remedy);
    }
    bool empty() const { return count_ == 0; }

  private:
    std::vector<std::string> shown_;
    std::size_t count_ = 0;
};

bool begins_load(const table_state& table) {
    return table.awaits_required_read() && table.reads.front().after.empty();
}

// Returns whether a reset would skip changes that no snapshot replaces.
bool refuses_reset(const sdk::change& change, const task_state& task) {
    table_names unread;
    for (const auto& [name, table] : task.tables.all()) {
        if (table.is_present && task.settings.captures(name) && !task.settings.snapshot.reads(name))
            unread.add(table);
    }
    unread.report(change, WEIR_EFFECT_REFUSAL,
                  "no snapshot would replace the changes that a reset skips in ",
                  "set snapshot.mode = \"initial\", and remove snapshot.include.collection.list");
    return !unread.empty();
}

void report_clear_values(const sdk::change& change, const task_state& task) {
    for (const auto& [name, table] : task.tables.all()) {
        if (!table.is_present || !table.topic.has_records || !task.settings.captures(name))
            continue;
        const auto columns = newly_hidden_columns(task.settings.events.columns, table);
        if (columns.empty()) continue;
        change.report(WEIR_EFFECT_LEFTOVER,
                      "clear values of " + base::join(columns, ", ") + " stay in the topic of " +
                          name.text() + ", and in what was made from it",
                      "afterwards delete that topic, and reset the source and the topic's readers");
    }
}

void report_tables(const sdk::change& change, const table_book& before, const table_book& after) {
    table_names loaded;
    table_names emptied;
    table_names left;
    for (const auto& [name, table] : after.all()) {
        const auto found = before.all().find(name);
        const auto& earlier =
            found == before.all().end() ? table_state{name, false} : found->second;
        if (begins_load(table) && (!begins_load(earlier) || change.is_reset())) loaded.add(table);
        if (earlier.topic.has_records && !table.topic.has_records) emptied.add(table);
        if (earlier.is_present && !table.is_present) left.add(table);
        if (table.is_present && !table.topic.difference.empty() &&
            table.topic.difference != earlier.topic.difference)
            change.report(WEIR_EFFECT_LEFTOVER,
                          "table " + name.text() + " " + table.topic.difference,
                          "run `weir reset`");
    }
    emptied.report(change, WEIR_EFFECT_LOSS, "truncate events empty the copies of ");
    loaded.report(change, WEIR_EFFECT_LOAD, "reads the rows of ");
    left.report(change, WEIR_EFFECT_LEFTOVER,
                "topics and copies stay, but get no more changes of ");
}

}  // namespace

sdk::outcome mysql_source::plan(const sdk::host&, const sdk::change& change) {
    if (!change.now()) return sdk::ok();
    bool is_valid = true;
    auto settings = read_settings(*change.now(),
                                  [&](std::string_view, const std::string&) { is_valid = false; });
    auto stored = read_positions(change.positions());
    if (!is_valid) return sdk::fatal("the source's options are invalid");
    if (!stored && !change.is_reset()) {
        change.report(WEIR_EFFECT_REFUSAL, stored.error().text);
        return sdk::ok();
    }
    if (!stored) stored = stored_positions();
    task_state task = {{}, std::move(settings), stored->stream, table_book(stored->tables)};
    if (change.is_reset()) {
        if (refuses_reset(change, task)) return sdk::ok();
        task.stored = after_reset(task.stored, true);
    } else if (!change.before() && task.stored.reached) {
        change.report(WEIR_EFFECT_LEFTOVER, "a position is already stored under its name",
                      "to start with a snapshot instead, run `weir reset`");
    }
    read_history history;
    table_events events(task, history);
    opening forecast(task, events);
    const auto position = task.stored;
    if (const auto connected = forecast.connect(std::nullopt); !connected) {
        if (!task.server) return sdk::retry(connected.error().text);
        change.report(WEIR_EFFECT_REFUSAL, connected.error().text);
        return sdk::ok();
    }
    if (const auto verdict =
            position.reached ? judge_resume(position, task.facts) : resume_verdict();
        !verdict.reason.empty())
        change.report(WEIR_EFFECT_LOSS, "changes are skipped: " + verdict.reason);
    report_clear_values(change, task);
    forecast.survey();
    report_tables(change, table_book(std::move(stored->tables)), task.tables);
    return sdk::ok();
}

}  // namespace weir::connectors::mysql
