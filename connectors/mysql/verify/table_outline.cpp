#include "connectors/mysql/verify/table_outline.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "base/text/utf8.hpp"
#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connectors/mysql/source/dialect.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql::verify {
namespace {

// Whether a record in another format than `exact` has the value that the cell has.
bool survives_encoding(const column_definition& column, const cdc::event_options& events) {
    using enum column_kind;
    switch (column.kind) {
        case decimal:
            return events.values.decimal != cdc::decimal_mode::as_double;
        case datetime:
            return events.values.time != cdc::time_mode::connect || column.scale <= 3;
        case binary:
            return events.values.binary == cdc::binary_mode::bytes;
        case json:
            return events.format != cdc::event_format::flat;
        case bit:
        case time:
        case point:
        case geometry:
        case vector:
            return false;
        default:
            return true;
    }
}

class outliner {
  public:
    using tree = base::json::value;

    outliner(const cdc::relation& relation, const table_definition& definition,
             const record_path& path)
        : relation_(relation),
          definition_(definition),
          path_(path),
          events_(path.events),
          key_(cdc::record_key(relation, path.events)),
          writer_(events_, relation_types(),
                  std::make_unique<mysql_dialect>(mysql_dialect::choices{.is_exact = is_exact()},
                                                  origin_)) {}

    table_outline run() {
        auto records = records_of_source();
        cdc::apply_steps(path_.source_steps, records);
        const auto topic = records.topic;
        cdc::apply_steps(path_.sink_steps, records);
        if (!records.excluded.empty())
            notes_.push_back("the options leave out " + base::join(records.excluded, ", "));
        // A cutover notices writers by their records.
        if (events_.skipped.find_first_of("cud") != std::string::npos)
            notes_.emplace_back("skipped.operations leaves out changes");
        for (const auto& each : records.fields)
            add_column(each);
        // A part of a key does not identify a row.
        const auto is_key = [](const tree& each) { return each["is_key"].is_true(); };
        const bool has_key = std::ranges::count_if(columns_.items(), is_key) == std::ssize(key_);
        return {tree::object({{"schema", relation_.schema},
                              {"name", relation_.table},
                              {"topic", topic},
                              {"routed_topic", records.topic},
                              {"obstacle",
                               records.marks_deletes ? "its deleted rows stay" : records.obstacle},
                              {"columns", std::move(columns_)},
                              {"has_key", has_key && !key_.empty()},
                              {"notes", tree::array_of(notes_)},
                              {"uncompared", tree::array_of(uncompared_)},
                              {"has_events", !records.is_unwrapped},
                              {"is_defined", is_exact() && !records.is_unwrapped},
                              {"may_keep_rows", events_.skipped.contains('d')},
                              {"lacks_schema", !is_exact()},
                              {"lacks_versions", true}}),
                std::move(cells_)};
    }

  private:
    bool is_exact() const { return events_.format == cdc::event_format::exact; }

    cdc::record_outline records_of_source() const {
        cdc::record_outline out = {.topic = cdc::topic_of(relation_, events_),
                                   .is_unwrapped = events_.format == cdc::event_format::flat};
        for (std::size_t index = 0; index < relation_.columns.size(); ++index) {
            const auto& each = relation_.columns[index];
            if (cdc::has_column(relation_, each, events_))
                out.fields.push_back({each.name, cdc::field_name_of(each.name, events_),
                                      std::ranges::count(key_, index) > 0});
            else
                out.excluded.push_back(each.name);
        }
        return out;
    }

    // Returns false if the hidden values cannot be computed.
    bool hide(const cdc::record_outline::field& field, const cdc::column_change* change,
              cell_rule& into) const {
        using kind = cdc::column_change::kind;
        const auto type = definition_.columns[into.column].kind;
        const bool is_text = type == column_kind::text || type == column_kind::enumeration ||
                             type == column_kind::set;
        if (field.is_key) return false;
        if (change != nullptr && change->is == kind::mask) {
            into.mask = std::string(change->characters, '*');
            into.masks_null = true;
        } else if (!is_text || (change != nullptr && change->is == kind::hash)) {
            return false;
        } else if (change != nullptr) {
            into.characters_max = change->characters;
        }
        if (field.mask) into.mask = field.mask;
        return true;
    }

    void add_column(const cdc::record_outline::field& field) {
        const auto found = std::ranges::find(relation_.columns, field.column, &cdc::column::name);
        cell_rule rule = {.column = static_cast<std::size_t>(found - relation_.columns.begin())};
        const auto& column = definition_.columns[rule.column];
        const auto* change = effective_change(writer_.schema_of(relation_), rule.column);
        const bool is_hidden =
            change != nullptr || field.mask || events_.columns.excludes(relation_, *found);
        const auto skip = [&](const std::string& reason) {
            uncompared_.push_back("column " + column.name + " is not compared: " + reason);
        };
        if (is_hidden) notes_.push_back("a column rule changes " + column.name);
        if (is_hidden && !hide(field, change, rule))
            return skip("its hidden values cannot be computed");
        if (!is_hidden && !is_exact() && !survives_encoding(column, events_))
            return skip("the records have its values in another form; set format = \"exact\"");
        const auto type = rule.mask ? "text" : exact_type_name(column);
        const bool is_decimal = type.starts_with("numeric");
        columns_.push_back(tree::object({{"name", column.name},
                                         {"field", field.name},
                                         {"type", type},
                                         {"is_key", field.is_key},
                                         {"is_decimal", is_decimal},
                                         {"may_lose_scale", !is_exact() && is_decimal}}));
        cells_.push_back(std::move(rule));
    }

    const cdc::relation& relation_;
    const table_definition& definition_;
    const record_path& path_;
    const cdc::event_options& events_;
    std::vector<std::uint16_t> key_;
    event_origin origin_;
    cdc::event_writer writer_;  // knows which values a rule can cut
    tree columns_ = tree::array();
    std::vector<cell_rule> cells_;
    std::vector<std::string> notes_;
    std::vector<std::string> uncompared_;
};

}  // namespace

std::string_view cell_rule::shown(const cdc::cell& value) const {
    const bool is_null = value.is == cdc::cell::kind::null;
    if (mask && (masks_null || !is_null)) return *mask;
    if (is_null) return {};
    if (value.data.empty()) return "";
    if (!characters_max) return value.data;
    std::size_t size = 0;
    for (auto left = *characters_max; left > 0 && size < value.data.size(); --left)
        size += base::front_sequence(value.data.substr(size)).size;
    return value.data.substr(0, size);
}

std::string topic_after_source(const table_name& name, const record_path& path) {
    cdc::record_outline records = {
        .topic = cdc::topic_of({.schema = name.database, .table = name.table}, path.events)};
    cdc::apply_steps(path.source_steps, records);
    return records.topic;
}

table_outline outline_table(const cdc::relation& relation, const table_definition& definition,
                            const record_path& path) {
    return outliner(relation, definition, path).run();
}

}  // namespace weir::connectors::mysql::verify
