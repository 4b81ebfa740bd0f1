#include "connect/files/table/record_table.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/data/row_form.hpp"
#include "connect/data/schema_parameter.hpp"
#include "connect/files/table/record_values.hpp"

namespace weir::connect::files {
namespace {

using origin = column_origin;

// Records whose names never repeat must not widen the files without end.
constexpr std::size_t carried_columns_max = 2000;
constexpr std::size_t warnings_max = 1000;
constexpr std::string_view unmatched_delete =
    "the delete would match no row, because the columns lack a member of its key, or have other "
    "values or encodings; add \"_key text\" to schema, and mask the key if it is secret";

enum class record_kind : std::uint8_t {
    text,       // not a JSON object
    untyped,    // an object without types
    row,        // typed, and no change
    change,     // an insert or update of a table or view
    removal,    // a delete event, which has at least the key's columns
    rowless,    // a truncate, or the tombstone of a table or view
    tombstone,  // of any other topic
};

record_kind kind_of(const data::row_form& form) {
    if (form.is_absent())
        return form.is_of_view() || form.is_captured() ? record_kind::rowless
                                                       : record_kind::tombstone;
    if (data::is_null(form.row())) return record_kind::rowless;
    if (form.is_event() && form.op() == 'd') return record_kind::removal;
    if (form.is_event() || form.is_of_view()) return record_kind::change;
    if (form.row().schema != nullptr) return record_kind::row;
    return form.is_text() ? record_kind::text : record_kind::untyped;
}

// ExtractNewRecordState can rewrite a delete to such a row.
bool is_marked_deleted(const weir_value& row) {
    const auto* mark = data::find_field(row, "__deleted");
    return mark != nullptr &&
           (mark->kind == WEIR_BOOLEAN ? mark->of.integer != 0
                                       : mark->kind == WEIR_STRING && data::text(*mark) == "true");
}

std::string_view key_bytes(const weir_record& record) {
    return record.key.kind == WEIR_BYTES ? data::text(record.key) : "";
}

}  // namespace

struct record_table::record_shape {
    const weir_schema* schema = nullptr;  // without a row: that of the topic's rows, for the key
    record_kind kind = record_kind::untyped;
    bool has_placeholder = false;  // in place of an unchanged TOAST value
    bool is_deletable = false;     // by a tombstone, which readers must be able to match with it
    bool may_lack_key = false;     // without a row: the files of its topic may have no _key
    bool is_captured = false;      // so a member without a type has lost it in a step

    auto operator<=>(const record_shape&) const = default;
    bool has_row() const { return kind < record_kind::rowless; }
    std::vector<std::string_view> omitted() const {
        return omitted_columns(kind < record_kind::removal ? schema : nullptr);
    }
};

// How to write the records of one shape to a layout.
struct record_table::row_plan {
    struct entry {
        column_plan plan;
        column_origin origin = column_origin::member;
        std::size_t index = 0;  // of the column
        std::size_t hint = 0;
    };
    file_columns* columns = nullptr;
    std::vector<entry> entries;
    std::vector<std::string_view> omitted;
    std::string refusal;   // why every record of this shape is bad
    bool has_key = false;  // the layout has _key
    bool has_operation = false;
    bool fits = true;
    bool is_used = false;
};

struct record_table::file_columns {
    table_layout layout;
    std::size_t leaf_count = 0;
    std::vector<char> was_found;  // by column: whether a row has had the member
    bool has_rows = false;
    bool is_guess = false;  // made for a tombstone, before any row of its topic
    std::map<record_shape, row_plan> plans;

    explicit file_columns(table_layout given)
        : layout(std::move(given)), was_found(layout.columns.size()) {
        for (const auto& each : layout.columns)
            leaf_count = plan_column(each, {}, leaf_count).end_leaf;
    }
};

record_table::record_table(table_options options) : options_(std::move(options)) {
    if (options_.schema) fixed_columns_ = std::make_shared<file_columns>(*options_.schema);
}

record_table::~record_table() = default;

const table_layout& record_table::layout_of(const file_columns& columns) {
    return columns.layout;
}

column_batch record_table::empty_batch(const file_columns& columns) {
    return {.leaves = std::vector<leaf_values>(columns.leaf_count)};
}

record_table::topic_state& record_table::state_of(const weir_record& record) {
    const auto topic = data::view(record.topic);
    if (last_topic_ == nullptr || last_topic_->first != topic)
        last_topic_ = &*topics_.try_emplace(std::string(topic)).first;
    return last_topic_->second;
}

record_table::record_shape record_table::shape_of(const weir_record& record) {
    const data::row_form form(record.value);
    record_shape out = {form.row().schema, kind_of(form)};
    out.is_captured = form.is_captured();
    if (!out.has_row()) out.schema = state_of(record).latest_schema;
    out.may_lack_key = !out.has_row() && !options_.fields.empty() && !form.is_of_view();
    out.is_deletable = out.kind == record_kind::row && options_.writes_tombstones &&
                       options_.fields.empty() && !data::is_null(record.key);
    // A converter without schemas drops the types of unwrapped rows, but not their placeholders.
    const bool is_row = out.kind == record_kind::row || out.kind == record_kind::untyped;
    if (form.is_event() ? form.op() == 'r' || !out.has_row() : !is_row) return out;
    if (out.kind == record_kind::untyped && !options_.schema) return out;
    if (std::exchange(placeholder_schema_, out.schema) != out.schema) {
        const auto text = out.schema == nullptr
                              ? std::nullopt
                              : data::parameter_of(*out.schema, data::placeholder_hint);
        placeholder_ = data::toast_placeholder(text.value_or(""));
    }
    const auto members = data::items(form.row());
    for (std::size_t at = 1; at < members.size() && !out.has_placeholder; at += 2)
        out.has_placeholder = placeholder_.matches(members[at]);
    return out;
}

// Returns the row with nulls in their place, and lists them.
weir_value record_table::without_placeholders(const weir_value& row) {
    const auto members = memory_.take_array<weir_value>(data::items(row).size());
    std::ranges::copy(data::items(row), members.begin());
    for (std::size_t at = 0; at < members.size(); at += 2) {
        if (!placeholder_.matches(members[at + 1])) continue;
        unchanged_.push_back(members[at]);
        members[at + 1] = data::make_null();
    }
    return data::make_map(members);
}

// Whether `schema` would have a null in place of an unchanged value, and not say so.
bool record_table::hides_unchanged(const table_layout& layout) {
    if (unchanged_.empty() || layout.has(origin::unchanged) || layout.has(origin::value))
        return false;
    return std::ranges::any_of(unchanged_, [&](const weir_value& each) {
        const auto name = data::text(each);
        reason_ = "the change lacks the unchanged large value of " + base::json::quoted(name) +
                  "; add \"_unchanged text[]\" to schema";
        return std::ranges::find(layout.columns, name, &column::name) != layout.columns.end();
    });
}

// Whether the columns of `schema` would not say that a row was deleted, or which one.
bool record_table::hides_delete(const weir_record& record, const record_shape& shape,
                                const table_layout& layout) {
    const data::row_form form(record.value);
    if (shape.kind == record_kind::row || shape.kind == record_kind::untyped) {
        if (layout.has(origin::value) || (form.op() == 'd' && layout.has(origin::operation)) ||
            !is_marked_deleted(form.row()))
            return false;
        reason_ = "a delete would look like a row; add \"__deleted text\" to schema";
        return std::ranges::count(layout.columns, "__deleted", &column::name) == 0;
    }
    const bool is_tombstone = form.is_absent() && layout.has(origin::operation);
    if (layout.has(origin::key) || key_bytes(record).empty() ||
        !(is_tombstone || (shape.kind == record_kind::removal && !layout.has(origin::value))))
        return false;
    reason_ = unmatched_delete;
    return !has_key_columns(key_bytes(record), layout, !is_tombstone) ||
           (is_tombstone && state_of(record).keys.hides_any());
}

bool record_table::skips(const weir_record& record) {
    const data::row_form form(record.value);
    if (form.op() == 'd' && !form.is_absent() && (form.row().schema != nullptr || options_.schema))
        state_of(record).last_deletes[record.partition] = {record.offset,
                                                           std::string(key_bytes(record))};
    if (form.is_event()) {
        // The truncate that begins a topic removes nothing.
        return form.op() == 's' ||
               (form.op() == 't' && record.offset == 0 && data::begins_snapshot(form.event()));
    }
    if (!form.is_absent()) return key_bytes(record).starts_with(data::definition_key_prefix);
    const auto& deletes = state_of(record).last_deletes;
    const auto last = deletes.find(record.partition);
    const bool follows_delete = last != deletes.end() && last->second.offset + 1 == record.offset &&
                                last->second.key == key_bytes(record);
    if (!follows_delete && options_.writes_tombstones) hide_changed_keys(record);
    return follows_delete;
}

bool record_table::is_premature(const weir_record& record) {
    if (options_.schema || state_of(record).has_complete_row) return false;
    const auto shape = shape_of(record);
    return shape.kind >= record_kind::removal || !shape.omitted().empty();
}

bool record_table::accepts(const weir_record& record) {
    // A record without a row must not decide the topic's columns.
    const auto columns = shape_of(record).has_row()
                             ? columns_for(record)
                             : std::make_shared<file_columns>(wanted_layout({}, nullptr));
    auto scratch = empty_batch(*columns);
    const auto count = unfit_count_;
    const auto outcome = append(record, *columns, scratch);
    unfit_count_ = count;
    return outcome != verdict::bad;
}

table_layout record_table::wanted_layout(const record_shape& shape, const table_layout* known) {
    table_layout out;
    const bool is_typed = shape.has_row() ? shape.schema != nullptr && shape.schema->field_count > 0
                          : known != nullptr ? known->has_members() || known->has(origin::operation)
                                             : shape.kind == record_kind::rowless;
    if (!is_typed) {
        out.add_fields(options_.fields, nullptr);
        if (options_.fields.empty())
            out.add_record_columns({origin::topic, origin::partition, origin::offset,
                                    origin::timestamp, origin::key, origin::value});
        // The topic's rows may turn out to be typed, and their readers look for deletes in _op.
        if (options_.fields.empty() && shape.kind == record_kind::tombstone && known == nullptr)
            out.add_record_columns({origin::operation});
        return out;
    }
    if (shape.has_row()) {
        auto row = describe_row(*shape.schema, options_.numeric);
        for (const auto& name : row.unlimited_numerics) {
            if (options_.numeric.kind != column_kind::string) break;
            warn("numeric " + name, unlimited_numeric_warning(name));
        }
        out.add_fields(options_.fields, &row.fields.is);
        for (auto& each : row.fields.is.children) {
            if (options_.fields.empty()) out.add(std::move(each), origin::member);
        }
    }
    if (shape.may_lack_key && known == nullptr) {
        out.add_record_columns(
            {origin::operation, origin::partition, origin::offset, origin::timestamp});
        return out;
    }
    // With `fields`, rows cannot be matched with a tombstone, which then only has a null value.
    const bool is_tombstone =
        !shape.has_row() && known != nullptr && !known->has(origin::operation);
    if ((shape.kind != record_kind::row || shape.is_deletable) &&
        !(is_tombstone && !options_.fields.empty()))
        out.add_record_columns({origin::operation, origin::key, origin::partition, origin::offset,
                                origin::timestamp, origin::unchanged});
    if (shape.has_placeholder || !shape.omitted().empty())
        out.add_record_columns({origin::unchanged});
    return out;
}

record_table::columns_pointer record_table::columns_for(const weir_record& record) {
    if (fixed_columns_) return fixed_columns_;
    const auto shape = shape_of(record);
    auto& topic = state_of(record);
    auto& shared = options_.separates_topics ? topic.columns : topics_[""].columns;
    const bool is_first_row = !topic.has_complete_row && !is_premature(record);
    topic.has_complete_row |= is_first_row;
    const bool reorders = is_first_row && options_.separates_topics;
    if (shared && shared->is_guess && shape.kind != record_kind::tombstone) shared = nullptr;
    const bool is_guess = !shared && (shape.kind == record_kind::tombstone || shape.may_lack_key);
    if (shared && !reorders && plan_for(shape, *shared).fits) return shared;
    auto layout = wanted_layout(shape, shared ? &shared->layout : nullptr);
    const bool is_replaced = shared && reorders && !shared->layout.has_members();
    if (shared && !is_replaced && shared->layout.columns.size() <= carried_columns_max) {
        auto earlier = shared->layout;
        // The first complete row has the columns in their true order.
        if (!is_first_row) std::swap(layout, earlier);
        layout.add_all(earlier);
        warn_of_text_columns(earlier, layout);
    }
    shared = std::make_shared<file_columns>(std::move(layout));
    shared->is_guess = is_guess;
    return shared;
}

record_table::row_plan& record_table::plan_for(const record_shape& shape, file_columns& columns) {
    const auto [place, is_added] = columns.plans.try_emplace(shape);
    auto& plan = place->second;
    if (!is_added) return plan;
    const auto& layout = columns.layout;
    if (!options_.schema) {
        auto needed = layout;
        needed.add_all(wanted_layout(shape, columns.is_guess ? nullptr : &layout));
        plan.fits = needed == layout;
    }
    plan.columns = &columns;
    plan.has_key = layout.has(origin::key);
    plan.has_operation = layout.has(origin::operation);
    if (plan.fits) plan_columns(shape, columns, plan);
    const auto lacks = [&](std::string_view name) {
        return std::ranges::find(layout.columns, name, &column::name) == layout.columns.end();
    };
    if (!options_.schema || layout.has(origin::value)) return plan;
    const bool is_delete = shape.kind == record_kind::removal || shape.kind == record_kind::rowless;
    if (is_delete && !layout.has(origin::operation))
        plan.refusal = "a delete or truncate would look like a row; add \"_op text\" to schema";
    if (shape.kind == record_kind::text && layout.has_members() && lacks("message"))
        plan.refusal = "the value is not a JSON object, and schema has no column message or _value";
    return plan;
}

// `merged` has the columns of `part` and those of other records.
void record_table::warn_of_text_columns(const table_layout& part, const table_layout& merged) {
    for (const auto& each : part.columns) {
        const auto now = std::ranges::find(merged.columns, each.name, &column::name);
        if (now == merged.columns.end() || now->kind != column_kind::string ||
            each.kind == column_kind::string || each.kind == column_kind::json)
            continue;
        warn("text " + each.name,
             "column " + base::json::quoted(each.name) + " is now " + type_name(each) +
                 ", but has had another type, so it is written as text until the task restarts");
    }
}

void record_table::warn_of_names(const table_layout& layout) {
    std::set<std::string> names;
    for (std::size_t index = 0; index < layout.columns.size(); ++index) {
        const auto& name = layout.columns[index].name;
        if (layout.origins[index] < origin::member && name.starts_with("__"))
            warn("rival " + name, "a member of the record has the name " + name.substr(1) +
                                      ", so the sink's own column is named " + name);
        const auto is_it = [&](const auto& each) { return base::lower(each) == base::lower(name); };
        if (std::ranges::any_of(options_.directory_columns, is_it))
            warn("directory " + name,
                 "column " + base::json::quoted(name) +
                     " has the name of a directory in path, whose value DuckDB and Spark show "
                     "instead; rename the directory");
        if (!names.insert(base::lower(name)).second)
            warn("case " + name, "column " + base::json::quoted(name) +
                                     " differs from another only in case, so DuckDB and Spark "
                                     "confuse them; rename one, or list the columns in schema");
    }
}

// Looks at the first record of each shape.
void record_table::warn_of_record(const weir_record& record, const row_plan& plan) {
    constexpr std::string_view usual[] = {"before", "after", "source", "op",
                                          "ts_ms",  "ts_us", "ts_ns",  "transaction"};
    const auto event = data::items(data::row_form(record.value).event());
    for (std::size_t at = 0; at < event.size(); at += 2) {
        const auto name = base::json::quoted(data::text(event[at]));
        if (std::ranges::count(usual, data::text(event[at])) == 0)
            warn("event " + name, "the member " + name +
                                      " is beside the row of a change event, and gets no column; "
                                      "apply ExtractNewRecordState before the step that adds it");
    }
    const auto key = key_object(key_bytes(record), memory_);
    for (const auto& each : plan.entries) {
        const auto& name = each.plan.to->name;
        const auto& from = each.plan.from;
        if (from.is == data::encoding::untyped || data::find_field(key, name) == nullptr) continue;
        const auto type = std::pair(from.is, from.scale);
        if (state_of(record).key_types.try_emplace(name, type).first->second != type)
            warn("key " + name, "the key column " + base::json::quoted(name) +
                                    " has changed its type, so earlier changes of a row may have "
                                    "another _key; match them by that column");
    }
}

void record_table::compare_with_key(const weir_record& record, const weir_value& row,
                                    const row_plan& plan) {
    const auto key = key_object(key_bytes(record), memory_);
    for (const auto& each : plan.entries) {
        if (each.origin != origin::member || !state_of(record).keys.compare(key, row, each.plan))
            continue;
        warn_of_hidden_key(each.plan.to->name);
    }
}

// A tombstone may come before any row that shows a mask, and the pipeline may have been edited.
void record_table::hide_changed_keys(const weir_record& record) {
    auto& topic = state_of(record);
    if (!options_.may_change || std::exchange(topic.asked_in_batch, batch_) == batch_) return;
    const data::arena::scope freed(memory_);
    const auto key = key_object(key_bytes(record), memory_);
    if (key.kind != WEIR_MAP) return;
    const auto members = data::items(key);
    for (std::size_t at = 0; at < members.size(); at += 2) {
        const std::string name(data::text(members[at]));
        if (!options_.may_change(name)) continue;
        topic.keys.hide(name);
        warn_of_hidden_key(name);
    }
}

void record_table::warn_of_hidden_key(const std::string& name) {
    if (warned_.contains("hidden key " + name)) return;
    warn("hidden key " + name,
         "column " + base::json::quoted(name) +
             " may have other values or another encoding than the record's key, so it is null for "
             "a tombstone; match deletes by _key, which a mask of the value leaves clear");
}

void record_table::plan_columns(const record_shape& shape, const file_columns& columns,
                                row_plan& plan) {
    value_source row;
    if (const auto* schema = shape.schema) {
        row = describe_row(*schema, options_.numeric).fields.source;
    }
    plan.omitted = shape.omitted();
    warn_of_names(columns.layout);
    std::size_t leaf = 0;
    for (std::size_t index = 0; index < columns.layout.columns.size(); ++index) {
        const auto& to = columns.layout.columns[index];
        const auto from = columns.layout.origins[index];
        value_source source;
        const auto member = std::ranges::find(row.children, to.name, &value_source::name);
        if (from == origin::member && member != row.children.end()) source = *member;
        const bool needs_no_type = options_.schema && !shape.is_captured;
        if (!source.doubt.empty() && !(needs_no_type && source.is == data::encoding::untyped))
            warn("doubt " + to.name,
                 "column " + base::json::quoted(to.name) + " " + std::string(source.doubt));
        if (from == origin::row) source = row;
        if (from < origin::member) source = record_source(from, to, row);
        plan.entries.push_back({plan_column(to, source, leaf), from, index, index});
        leaf = plan.entries.back().plan.end_leaf;
    }
}

record_table::verdict record_table::append(const weir_record& record, file_columns& columns,
                                           column_batch& into) {
    const auto shape = shape_of(record);
    auto& plan = plan_for(shape, columns);
    if (!plan.fits) return verdict::needs_columns;
    if (shape.schema != nullptr) state_of(record).latest_schema = shape.schema;
    if (!plan.refusal.empty()) {
        reason_ = plan.refusal;
        return verdict::bad;
    }
    row_begins_.resize(into.leaves.size());
    for (std::size_t index = 0; index < into.leaves.size(); ++index)
        row_begins_[index] = {into.leaves[index].levels.size(), into.leaves[index].values.size()};
    const auto try_row = [&](const weir_value& row) {
        if (append_row(record, row, plan, into)) return true;
        for (std::size_t index = 0; index < into.leaves.size(); ++index) {
            into.leaves[index].levels.resize(row_begins_[index].first);
            into.leaves[index].values.resize(row_begins_[index].second);
        }
        return false;
    };
    const data::arena::scope freed(memory_);
    const data::row_form form(record.value);
    unchanged_.clear();
    for (const auto name : plan.omitted)
        unchanged_.push_back(data::make_string(name));
    const auto row = shape.has_placeholder ? without_placeholders(form.row())
                                           : unrepaired_row(record.value, memory_);
    if (hides_unchanged(columns.layout)) return verdict::bad;
    if (!std::exchange(plan.is_used, true)) warn_of_record(record, plan);
    // Without _key, only the key's columns can match a delete, and only they would reveal it.
    auto& watch = state_of(record).keys;
    if (shape.kind <= record_kind::change && plan.has_operation &&
        (!plan.has_key || watch.samples(shape.schema)))
        compare_with_key(record, row, plan);
    if (options_.schema && hides_delete(record, shape, columns.layout)) return verdict::bad;
    // The members of a tombstone's key are a convenience, and may have other types than the row's.
    // Without _op, they would look like an update.
    const bool shows_key = form.is_absent() && plan.has_operation;
    if (shows_key && !options_.schema && !columns.layout.has_members() && options_.fields.empty())
        warn("bare " + std::string(data::view(record.topic)),
             "a file of topic " + std::string(data::view(record.topic)) +
                 " has only tombstones, and no row has shown the task its columns, so the members "
                 "of their keys are only in _key; match deletes by _key, or set schema");
    const auto shown =
        shows_key ? watch.without_hidden(key_object(key_bytes(record), memory_), memory_) : row;
    if (!try_row(shown)) {
        if (shows_key && !plan.has_key) reason_ = unmatched_delete;
        if (!shows_key || !plan.has_key || !try_row(row)) return verdict::bad;
    }
    ++into.row_count;
    return verdict::added;
}

bool record_table::append_row(const weir_record& record, const weir_value& row, row_plan& plan,
                              column_batch& into) {
    const data::row_form form(record.value);
    plan.columns->has_rows |= !data::is_null(form.row());
    for (auto& [of, from, index, hint] : plan.entries) {
        auto value = from == origin::row ? row : data::make_null();
        if (from < origin::unchanged)
            value = record_value(record, record.key, from, *of.to, memory_);
        if (from == origin::unchanged && !unchanged_.empty()) value = data::make_array(unchanged_);
        const auto* member = from == origin::member && row.kind == WEIR_MAP
                                 ? find_member(row, of.to->name, hint)
                                 : nullptr;
        if (member != nullptr) {
            plan.columns->was_found[index] = 1;
            value = *member;
        }
        const auto fit = shredder_.append(of, value, into);
        if (fit != value_fit::exact && !accepts_unfit(record, *of.to, fit)) return false;
    }
    return true;
}

bool record_table::accepts_unfit(const weir_record& record, const column& to, value_fit fit) {
    const auto subject = "column " + base::json::quoted(to.name) + " (" + type_name(to) + ")";
    const auto why = std::string(shredder_.why());
    const auto is_key = [&] {
        const auto key = key_object(key_bytes(record), memory_);
        return key.kind == WEIR_MAP && data::find_field(key, to.name) != nullptr;
    };
    if (fit == value_fit::invalid || options_.rejects_unfit || is_key()) {
        reason_ = "the value for " + subject + " " + why;
        return false;
    }
    ++unfit_count_;
    warn("unfit " + to.name, unfit_warning(subject + " " + why, fit, record));
    return true;
}

void record_table::note_missing_members() {
    if (!fixed_columns_ || !fixed_columns_->has_rows) return;
    const auto& layout = fixed_columns_->layout;
    for (std::size_t index = 0; index < layout.columns.size(); ++index) {
        if (layout.origins[index] != origin::member || fixed_columns_->was_found[index] != 0)
            continue;
        const auto& name = layout.columns[index].name;
        warn("missing " + name, "no record has had the member " + base::json::quoted(name) +
                                    " of schema, so its column is null; names are case-sensitive");
    }
}

void record_table::warn(const std::string& subject, std::string text) {
    if (warned_.size() < warnings_max && warned_.insert(subject).second)
        warnings_.push_back(std::move(text));
}

}  // namespace weir::connect::files
