#include "transforms/streams/statement_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "connect/converters/converter.hpp"
#include "transforms/sql/binding/set_function.hpp"
#include "transforms/streams/output_headers.hpp"

namespace weir::transforms::streams {
namespace {

using sql::row_trust;

constexpr std::size_t result_bytes_max = std::size_t{1} << 30;

auto target_of(const topic_record& of) {
    return std::pair(of.topic, of.key);
}

// A back-fill reads rows again that the view may have in an older state. A flat record does not
// say whether it is of a back-fill.
bool may_replace_row(const sql::decoded_record& of) {
    if (of.change != "r") return of.change == "u";
    if (of.event == nullptr) return true;
    const auto* source = sql::json_member(*of.event, "source");
    const auto* marker = source == nullptr ? nullptr : sql::json_member(*source, "snapshot");
    return marker != nullptr && marker->kind == WEIR_STRING && data::text(*marker) == "incremental";
}

// Whether the old row of a delete may hold defaults in place of unknown values. Debezium's
// versions are "3.0.1.Final" and the like; Weir's are numbers.
bool may_hold_defaults(const sql::decoded_record& of) {
    if (of.change != "d") return false;
    if (of.typed_value != nullptr && !of.has_types_header) return true;
    if (of.event == nullptr) return !of.schema || !of.schema->text.empty();
    const auto* source = sql::json_member(*of.event, "source");
    const auto* version = source == nullptr ? nullptr : sql::json_member(*source, "version");
    return version != nullptr && version->kind == WEIR_STRING &&
           data::text(*version).find_first_not_of("0123456789.") != std::string_view::npos;
}

bool has_more_than_key(const json* row, const json* key) {
    const auto pairs = row == nullptr || row == key ? std::span<const json>() : data::items(*row);
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        const auto name = data::text(pairs[index]);
        if (pairs[index + 1].kind == WEIR_NULL || name.starts_with("__")) continue;
        if (key == nullptr || sql::json_member(*key, name) == nullptr) return true;
    }
    return false;
}

// Finds a call of the clock that may decide which rows a change has, or where they are written.
class clock_search {
  public:
    std::optional<int> in_statement(const sql::select_statement& of) {
        in_target(of);
        for (const auto& each : of.outputs)
            search_sets(each.value);
        search_rows(of);
        return found_;
    }

    std::optional<int> in_target(const sql::select_statement& of) {
        for (const auto& each : of.outputs) {
            if (each.name == "_key" || each.name == "_topic") search(each.value);
        }
        return found_;
    }

  private:
    void search(const sql::syntax_node& of) {
        if (found_) return;
        if (of.kind == sql::node_kind::call && sql::is_clock_function(of.names.back()))
            found_ = of.at;
        if (of.select) search(*of.select);
        for (const auto& each : of.arguments)
            search(each);
    }

    void search_sets(const sql::syntax_node& of) {
        if (sql::set_function_of(of) != nullptr) return search(of);
        for (const auto& each : of.arguments)
            search_sets(each);
    }

    // The references to a query of WITH share it.
    void search(const sql::select_statement& inner) {
        if (!seen_.insert(&inner).second) return;
        for (const auto& each : inner.outputs)
            search(each.value);
        search_rows(inner);
    }

    void search(const sql::select_origin& item) {
        if (item.function) search(*item.function);
        if (item.select) search(*item.select);
        if (item.on) search(*item.on);
        for (const auto& each : item.group)
            search(each);
    }

    void search_rows(const sql::select_statement& of) {
        if (of.where) search(*of.where);
        if (of.having) search(*of.having);
        for (const auto& each : of.from)
            search(each);
        for (const auto& each : of.branches)
            search(*each);
    }

    std::optional<int> found_;
    std::set<const sql::select_statement*> seen_;
};

}  // namespace

[[gnu::cold]] result<std::unique_ptr<statement_plan>> statement_plan::bind(
    sql::select_statement syntax, sql::topic_shape shape, const data::stream_definition& options) {
    const auto clock_at = clock_search().in_statement(syntax);
    auto source = sql::row_source::bind(syntax, std::move(shape));
    if (!source) return std::unexpected(source.error());
    auto columns = projection::bind(syntax, (*source)->names(), options.is_tolerant);
    if (!columns) return std::unexpected(columns.error());
    std::unique_ptr<statement_plan> out(
        new statement_plan(std::move(*source), std::move(*columns)));
    out->clock_at_ = clock_at;
    out->reads_clock_ = clock_at.has_value();
    out->target_reads_clock_ = clock_search().in_target(syntax).has_value();
    out->is_log_ = out->source_->row().uses("_op") || out->row().reads_old_row();
    const auto avro_types = options.writes_avro_values ? out->bind_avro() : data::typed_columns();
    if (!avro_types) return std::unexpected(avro_types.error());
    if (options.format == data::stream_format::rows) {
        out->declare_types(avro_types->empty() ? out->projection_.declared_columns() : *avro_types);
        return out;
    }
    if (const auto at = out->source_->multiplies_at())
        return refuse(*at, "format = \"debezium\" does not support unnest() or functions in FROM");
    if (out->projection_.has_raw_value())
        return refuse(syntax.at, "format = \"debezium\" does not support AS _value");
    auto events = event_format::bind(out->projection_.columns(), out->row(), *avro_types);
    if (!events) return std::unexpected(events.error());
    out->events_ = std::move(*events);
    return out;
}

// A column that is passed on keeps its scale or unit, which the inherited key also has.
[[gnu::cold]] result<data::typed_columns> statement_plan::bind_avro() {
    constexpr std::string_view decimals_and_times = "npqrPQR";
    auto types = avro_columns(projection_, row());
    if (!types && types.error().depends_on_columns) {
        avro_misfit_ = types.error();
        return {};
    }
    if (!types || !row().schema()) return types;
    const bool has_time_texts = row().schema()->is_of_transform() || row().schema()->is_exact;
    for (std::size_t index = 0; index < types->size(); ++index) {
        const auto& value = projection_.columns()[index].value;
        if (!value.is_column) continue;
        for (const auto& [name, type] : row().schema()->columns) {
            if (name != row().member_name(value.columns.front())) continue;
            if (!decimals_and_times.contains(static_cast<char>(type.is)) &&
                !is_avro_mark(type.differs))
                continue;
            (*types)[index].type = has_time_texts ? in_microseconds(type) : type;
        }
    }
    return types;
}

[[gnu::cold]] void statement_plan::declare_types(data::typed_columns columns) {
    copies_value_ = projection_.copies_value();
    auto types = output_types(std::move(columns), row());
    const auto header = [&](data::record_role role) {
        types.role = role;
        return data::write_types_headers(types).back();
    };
    if (!types.columns.empty()) result_types_ = header(data::record_role::result);
    insert_types_ = header(data::record_role::insert);
    upsert_types_ = header(data::record_role::upsert);
    const bool has_star = std::ranges::any_of(projection_.columns(), &output_column::is_from_star);
    for (const auto& each : has_star ? types.omitted : std::vector<std::string>())
        row().warn(-1,
                   fmt::format("the output lacks \"{}\" where an update left that large (TOAST) "
                               "value unchanged; set REPLICA IDENTITY FULL on the table",
                               each));
    types = {};
    removal_types_ = header(data::record_role::removal);
}

// The role tells the next transform whether the row may replace one that it has seen.
void statement_plan::add_types(const plan_input& input, topic_record& into) const {
    const auto& record = input.record;
    auto& memory = input.in.memory;
    if (copies_value_) {
        for (const auto& [name, value] : record.record->headers) {
            if (name == data::types_header && value)
                into.headers = with_types(into.headers, *value, memory);
        }
        return;
    }
    const bool is_view = !record.change.empty() && !is_log_;
    const auto& types = !is_view ? result_types_
                        : projection_.key_part() != nullptr || may_replace_row(record)
                            ? upsert_types_
                            : insert_types_;
    if (!types.empty()) into.headers = with_types(into.headers, types, memory);
}

void statement_plan::add_key_headers(const plan_input& input, topic_record& into) const {
    if (projection_.key_part() == nullptr)
        into.headers = key_headers_->added_to(into.headers, input.record, events_.has_value(),
                                              input.in.memory);
}

// Key, time and headers pass through; the types header describes the input only.
void statement_plan::inherit(const plan_input& input) {
    const auto& stored = *input.record.stored;
    inherited_ = *input.record.record;
    inherited_.value.reset();
    const bool had_schema_header = stored.headers.size() != inherited_.headers.size();
    inherited_.headers = without_types(inherited_.headers, input.in.memory);
    if (!had_schema_header) return;
    // Avro bytes that are copied still need the header that names their schema.
    for (const auto& each : stored.headers) {
        const bool of_key = each.key == connect::converters::schema_header_name(true);
        if (each.key == connect::converters::schema_header_name(of_key) &&
            projection_.copies_bytes(of_key))
            inherited_.headers = with_header(inherited_.headers, each, input.in.memory);
    }
}

result<void> statement_plan::apply(const plan_input& input, key_headers& keys) {
    key_headers_ = &keys;
    const auto& record = input.record;
    inherit(input);
    former_.clear();
    target_is_unknown_ = false;
    if (record.is_tombstone() && is_log_) return {};
    if (events_ && record.event == nullptr && !record.is_tombstone())
        return refuse(-1, "format = \"debezium\" needs Debezium events as input");
    const bool removes = record.is_tombstone() || record.change == "d";
    const bool is_truncate = !removes && record.row == nullptr;
    if (events_ && (is_log_ || is_truncate)) return write_logged_event(input);
    if (is_truncate && !is_log_) {
        if (record.change == "t")
            row().warn(-1,
                       "the table was truncated, but its rows stay in the output, unless a new "
                       "snapshot follows or a view or copy of the pipeline reads them; "
                       "format = \"debezium\" passes a truncate on");
        return {};
    }
    if (!is_log_ && !copies_value_ && projection_.key_part() == nullptr)
        keys.take(record, input.decoder, projection_, row(), input.in.memory);
    if (is_log_ || (!removes && record.change.empty())) return write_rows(input);
    if (clock_at_) [[unlikely]]
        warn_of_clock();
    if (record.row != nullptr) targets_check_.take(record, input.decoder, input.in.memory);
    const auto first = input.out.size();
    auto done = removes || may_replace_row(record) ? write_change(input) : write_rows(input);
    if (input.out.size() > first + 1 && !events_)
        targets_check_.note_results(std::span(input.out).subspan(first));
    return done;
}

[[gnu::cold]] void statement_plan::warn_of_clock() {
    row().warn(*std::exchange(clock_at_, std::nullopt),
               target_reads_clock_
                   ? "_key or _topic is computed from the clock, so later updates and deletes do "
                     "not find their row in the output; use a column of the row, or select _op for "
                     "a log of changes"
                   : "a row is compared with the clock only when it changes, so it does not leave "
                     "the output as time passes; for that, set stateful = true");
}

result<void> statement_plan::write_change(const plan_input& input) {
    const auto& record = input.record;
    const bool removes = record.is_tombstone() || record.change == "d";
    // A view keeps the key of its input, which may encode the columns differently than its rows.
    const bool reads_key = !record.is_of_view || (removes && targets_check_.reads_members());
    key_row_ = reads_key ? input.decoder.key_columns(*record.record, input.in.memory) : nullptr;
    const bool is_trusted = !record.is_of_view && !reads_clock_ && !may_hold_defaults(record);
    const auto first = input.out.size();
    auto done = find_former_rows(input, record.before != nullptr ? record.before : key_row_,
                                 is_trusted ? row_trust::nulls_unknown : row_trust::none);
    if (target_is_unknown_ && record.event != nullptr && record.change == "u")
        targets_check_.note_unknown_old_target();
    if (done && !removes) done = write_rows(input);
    if (done && target_is_unknown_ && record.change == "d") {
        return refuse(-1,
                      "the delete lacks the columns that _key or _topic is computed from; set "
                      "REPLICA IDENTITY FULL on the table");
    }
    // The row has left the view. It was most likely written where it would be written now.
    if (done && target_is_unknown_ && !removes && input.out.size() == first)
        done = find_former_rows(input, record.row, row_trust::none);
    if (record.change == "d" && !record.record->key && needs_input_key())
        row().warn(-1,
                   "the table has no key, so its deletes are left out and each update adds a row; "
                   "select a key with AS _key, or set format = \"debezium\"");
    if (done) retract(input, first);
    return done;
}

result<void> statement_plan::write_rows(const plan_input& input) {
    const auto write = [&](row_cells row, bool) -> result<void> {
        auto& made = input.out.emplace_back(inherited_);
        if (auto set = projection_.set_target(row, input.in, made); !set) return set;
        if (auto set = projection_.set_details(row, input.in, made); !set) return set;
        if (input.in.memory.size_bytes() > result_bytes_max)
            return refuse(-1, "the results of one record need more than 1 GiB");
        add_key_headers(input, made);
        if (events_) return write_event(input, row, made);
        add_types(input, made);
        return projection_.set_value(row, input.in, made);
    };
    return source_->for_each(input.record, input.record.row, row_trust::complete, input.in,
                             std::ref(write));
}

result<void> statement_plan::write_event(const plan_input& input, row_cells row,
                                         topic_record& into) {
    const auto& record = input.record;
    const auto after = projection_.object(row, input.in, false);
    if (!after) return std::unexpected(after.error());
    row_change change{.op = record.change, .after = *after};
    const bool stays = !former_.empty() && target_of(former_.front().record) == target_of(into);
    if (stays && former_.front().is_certain && record.before != nullptr)
        change.before = former_.front().columns;
    if (change.op == "u" && !stays && !target_is_unknown_) change.op = "c";
    events_->write(*record.event, change, input.in.memory, into);
    return {};
}

// An event that passes or not as a whole, and keeps its op.
result<void> statement_plan::write_logged_event(const plan_input& input) {
    const auto& record = input.record;
    const auto write = [&](row_cells row, bool) -> result<void> {
        auto made = inherited_;
        auto set = projection_.set_target(row, input.in, made);
        // A truncate has no row to compute a topic from.
        if (!set) return record.row == nullptr ? result<void>() : set;
        if (set = projection_.set_details(row, input.in, made); !set) return set;
        row_change change{.op = record.change};
        if (record.row != record.before) {
            const auto after = projection_.object(row, input.in, false);
            if (!after) return std::unexpected(after.error());
            change.after = *after;
        }
        if (record.before != nullptr) change.before = columns_of(input, record.before);
        events_->write(*record.event, change, input.in.memory, input.out.emplace_back(made));
        if (record.change == "d" && made.key) input.out.push_back(made);
        return {};
    };
    const auto trust = record.row == nullptr ? row_trust::nulls_unknown : row_trust::complete;
    return source_->for_each(record, record.row, trust, input.in, std::ref(write));
}

// The select list over an old row. A bad old value must not hold up the change that mends it.
json statement_plan::columns_of(const plan_input& input, const json* object) {
    if (!source_->load(input.record, object, input.in.memory)) return data::make_null();
    return *projection_.object(source_->row().cells(), input.in, true);
}

result<void> statement_plan::find_former_rows(const plan_input& input, const json* object,
                                              row_trust trust) {
    const bool is_whole = has_more_than_key(object, key_row_);
    const auto note = [&](row_cells row, bool is_certain) -> result<void> {
        former_row found{.record = inherited_, .is_certain = is_certain};
        if (!is_whole && projection_.target_reads_null(row)) {
            target_is_unknown_ = true;
            return {};
        }
        // A row whose target cannot be computed was never written.
        if (!projection_.set_target(row, input.in, found.record)) return {};
        if (projection_.replaces_headers()) found.record.headers = {};
        if (events_) found.columns = columns_of(input, is_certain ? object : key_row_);
        former_.push_back(found);
        return {};
    };
    auto done = source_->for_each(input.record, object, trust, input.in, std::ref(note));
    // A function of the clock may have returned rows then, although it returns none now.
    const bool keeps_target = !projection_.key_part() && !projection_.topic_part();
    if (done && reads_clock_ && keeps_target && former_.empty())
        done = note(source_->row().cells(), false);
    return done;
}

// Removes the former rows that no result from `first` on replaces. The removals come first.
void statement_plan::retract(const plan_input& input, std::size_t first) {
    auto& out = input.out;
    const auto written = out.size();
    targets_.clear();
    std::ranges::transform(std::span(out).subspan(first), std::back_inserter(targets_), target_of);
    std::ranges::sort(targets_);
    const auto target = [](const former_row& of) { return target_of(of.record); };
    std::ranges::sort(former_, {}, target);
    former_.erase(std::ranges::unique(former_, {}, target).begin(), former_.end());
    for (const auto& each : former_) {
        if (std::ranges::binary_search(targets_, target(each))) continue;
        if (events_ && input.record.event != nullptr && (each.is_certain || each.record.key)) {
            events_->write(*input.record.event, {.op = "d", .before = each.columns},
                           input.in.memory, out.emplace_back(each.record));
        }
        if (!each.record.key) continue;
        auto& tombstone = out.emplace_back(each.record);
        if (events_) continue;
        add_key_headers(input, tombstone);
        if (input.record.is_of_view || !input.record.change.empty())
            tombstone.headers = with_types(tombstone.headers, removal_types_, input.in.memory);
    }
    std::rotate(out.data() + first, out.data() + written, out.data() + out.size());
}

[[gnu::cold]] result<void> statement_plan::turn_into_tombstones(const plan_input& input,
                                                                std::size_t first) {
    const auto& record = input.record;
    if (reads_clock_ && !is_log_ && record.row != nullptr && !record.change.empty()) {
        input.out.resize(first);
        former_.clear();
        key_row_ = nullptr;
        auto done = find_former_rows(input, record.row, row_trust::none);
        if (done) retract(input, first);
        return done;
    }
    auto kept = first;
    for (auto each : std::span(input.out).subspan(first)) {
        if (is_log_ || !each.key || !each.value) continue;
        each.value.reset();
        each.headers = with_types(each.headers, removal_types_, input.in.memory);
        input.out[kept++] = each;
    }
    input.out.resize(kept);
    return {};
}

}  // namespace weir::transforms::streams
