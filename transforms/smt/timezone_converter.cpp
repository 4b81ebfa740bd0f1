// Debezium's TimezoneConverter: converts the timestamps in the rows of a change event.
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/fields.hpp"
#include "transforms/smt/steps.hpp"
#include "transforms/smt/zone_shift.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array timezone_options = {
    option{.name = "converted.timezone", .required = true, .filled = true},
    option{.name = "include.list", .type = option_type::raw_list},
    option{.name = "exclude.list", .type = option_type::raw_list}};

struct zone_rule {
    bool by_table = true;
    bool by_topic = true;
    std::string_view name;
    std::string_view row;     // "before" or "after"; empty: both
    std::string_view column;  // empty: all
    bool matches = false;     // the current record
};

class timezone_converter final : public step {
  public:
    timezone_converter(const making& from, const settings& given)
        : includes_(!given.list("include.list").empty()),
          texts_(given.list(list_name())),
          no_event_(from.warn) {
        if (!shift_.set_zone(given.text("converted.timezone").value_or("UTC")))
            from.refuse("converted.timezone",
                        "must be an offset such as +05:30, or a zone of the system's database "
                        "such as Europe/Berlin");
        if (includes_ && !given.list("exclude.list").empty())
            from.refuse("exclude.list", "cannot be combined with include.list");
        if (!read_rules())
            from.refuse(list_name(),
                        "must look like source:TABLE[:COLUMN],TABLE[:COLUMN] or "
                        "topic:TOPIC[:COLUMN]; fields of the source block are not supported");
    }

    outcome apply(data::record& change, data::arena& memory) override {
        const auto event = event_in(change.value);
        if (!event) {
            report_no_event(change, no_event_);
            return true;
        }
        if (!match_rules(event->envelope, data::view(change.topic))) return true;
        if (!is_struct(change.value))
            return refused(
                {"the event has no schema to identify its timestamps; move the step "
                 "to the source, or use Avro or JSON with schemas"});
        const auto* time = data::find_field(change.value, "ts_ms");
        const auto event_ms = time != nullptr && time->kind == WEIR_INT64 ? time->of.integer : 0;
        const auto rows = copy_fields(change.value, memory);
        for (std::size_t at = 0; at < rows.size(); ++at) {
            const auto row = name_at(change.value, at);
            if ((row != "before" && row != "after") || !is_struct(rows[at])) continue;
            const auto cells = copy_fields(rows[at], memory);
            for (std::size_t index = 0; index < cells.size(); ++index) {
                const auto column = name_at(rows[at], index);
                if (!selects(row, column)) continue;
                cells[index] = member_at(rows[at], index);
                if (!shift_.convert(cells[index], event_ms, memory))
                    return refused({"the time in column ", column, " is invalid or out of range"});
            }
        }
        return true;
    }

  private:
    std::string_view list_name() const { return includes_ ? "include.list" : "exclude.list"; }

    // Other records may share the original fields.
    static std::span<data::value> copy_fields(data::value& object, data::arena& memory) {
        const auto fields = memory.take_array<data::value>(object.count);
        std::ranges::copy(data::items(object), fields.begin());
        object.of.items = fields.data();
        return fields;
    }

    bool read_rules() {
        zone_rule rule;  // a prefix also applies to the rules after it
        for (const auto& text : texts_) {
            const auto parts = base::split(text, ':');
            if (rules_.empty() ? parts.size() < 2 : parts.size() > 2) return false;
            const auto prefix = base::lower(parts[0]);
            std::size_t at = 0;
            if (parts.size() > 1 && (prefix == "source" || prefix == "topic")) {
                rule.by_table = prefix == "source";
                rule.by_topic = !rule.by_table;
                ++at;
            }
            rule.name = parts[at++];
            rule.column = at < parts.size() ? parts[at++] : "";
            if (at < parts.size() || rule.name.empty() || parts.back().empty()) return false;
            if (rule.column.starts_with("source.")) return false;
            rule.row = {};
            if (rule.column.starts_with("before.") || rule.column.starts_with("after.")) {
                rule.row = rule.column.substr(0, rule.column.find('.'));
                rule.column.remove_prefix(rule.row.size() + 1);
            }
            rules_.push_back(rule);
        }
        return true;
    }

    // Returns whether any column of the event may be selected.
    bool match_rules(const data::value& envelope, std::string_view topic) {
        const auto* source = data::find_field(envelope, "source");
        const auto* field = source == nullptr ? nullptr : data::find_field(*source, "table");
        const auto table = field != nullptr && field->kind == WEIR_STRING ? data::text(*field) : "";
        bool is_listed = false;
        names_columns_ = false;
        for (auto& rule : rules_) {
            rule.matches =
                (rule.by_table && rule.name == table) || (rule.by_topic && rule.name == topic);
            is_listed = is_listed || rule.matches;
            if (rule.matches && !rule.column.empty()) names_columns_ = true;
        }
        return names_columns_ || is_listed == includes_;
    }

    bool selects(std::string_view row, std::string_view column) const {
        if (!names_columns_) return true;
        for (const auto& rule : rules_) {
            if (rule.matches && rule.column == column && (rule.row.empty() || rule.row == row))
                return includes_;
        }
        return !includes_;
    }

    bool includes_;
    std::vector<std::string> texts_;
    std::vector<zone_rule> rules_;  // view texts_
    bool names_columns_ = false;    // a rule that matches the current record does
    zone_shift shift_;
    step_warning no_event_;
};

}  // namespace

made_step make_timezone_converter(const making& from) {
    return std::make_unique<timezone_converter>(from, from.read(timezone_options));
}

}  // namespace weir::transforms::smt
