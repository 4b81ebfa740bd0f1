#include "connect/worker/sink/mask_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/avro_name.hpp"
#include "base/text/nearest_name.hpp"
#include "connect/data/column_types.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::string_view key_prefix = "key.";
// Stored in place of the fields, because records without a row also advance the offsets.
constexpr std::string_view no_row_yet = "0";

void add_names(const weir_value& row, std::vector<std::string_view>& into) {
    if (row.kind == WEIR_STRUCT && row.schema != nullptr) {
        for (const auto& each : std::span(row.schema->fields, row.schema->field_count))
            into.push_back(data::view(each.name));
    } else if (row.kind == WEIR_MAP) {
        const auto pairs = data::items(row);
        for (std::size_t index = 0; index < pairs.size(); index += 2) {
            if (pairs[index].kind == WEIR_STRING) into.push_back(data::text(pairs[index]));
        }
    }
}

std::uint32_t table_in(const weir_value& source) {
    std::uint32_t out = 0;
    for (const auto* name : {"db", "schema", "table"}) {
        const auto* part = data::find_field(source, name);
        if (part != nullptr && part->kind == WEIR_STRING)
            out = base::crc32c(base::as_bytes(data::text(*part)), out);
    }
    return out;
}

// Such a row may have only the key columns, so it must not replace the known fields.
bool is_rewritten_delete(const weir_value& row) {
    const auto* mark = data::find_field(row, "__deleted");
    return mark != nullptr && mark->kind == WEIR_STRING && data::text(*mark) == "true";
}

// The unchanged TOAST values that an update leaves out.
std::vector<std::string> omitted_columns(std::string_view header, const weir_value& row) {
    if (!header.contains(";o(")) return {};
    return data::read_types_header(header, row).value_or(data::row_types()).omitted;
}

std::string describe(const kafka::message& at, const core::field_history::rename& found) {
    return fmt::format(
        "{0}-{1}@{2} lacks the hidden field \"{3}\", and has the new field \"{4}\". If the field "
        "was renamed, hide its new name too. Otherwise list the fields to write, in `include` of "
        "ReplaceField or in field.include.list",
        at.topic, at.partition, at.offset, fmt::join(found.lost, "\", \""),
        fmt::join(found.added, "\", \""));
}

bool has_value(const weir_value& row, std::string_view name) {
    const auto* field = data::find_field(row, name);
    return field != nullptr && !data::is_null(*field);
}

// A field of the row that Flatten or `add.fields` has made of a hidden one; empty if it has none.
std::string_view find_copied_field(const weir_value& row, std::span<const std::string_view> names,
                                   std::span<const std::string> hidden) {
    for (const auto name : names) {
        const bool is_added = name.starts_with("__");
        const auto path = name.substr(is_added ? 2 : 0);
        const auto side = path.substr(0, path.find_first_of("._"));
        if ((side != "before" && side != "after") || side == path) continue;
        const auto field = path.substr(side.size() + 1);
        if (std::ranges::count(hidden, field) == 0 || std::ranges::count(hidden, name) > 0)
            continue;
        // A table may have such a column too.
        const bool is_flat_event =
            std::ranges::count(names, "op") > 0 && std::ranges::count(names, field) == 0;
        if ((is_added || is_flat_event) && has_value(row, name)) return name;
    }
    return {};
}

bool has_value(const weir_value& event, const pipeline::event_copy& copy) {
    const auto* row = data::find_field(event, copy.side);
    // The mask of a name such as `source` is meant for the event's own field.
    return row != nullptr && !data::is_null(*row) && has_value(*row, copy.column) &&
           data::find_field(event, copy.column) == nullptr;
}

std::unexpected<run_end> exposure(const kafka::message& at, std::string_view field) {
    return std::unexpected(cannot_heal(
        fmt::format("{}-{}@{} would be written with a hidden value in the field \"{}\"; hide that "
                    "name too, or list the fields to write",
                    at.topic, at.partition, at.offset, field)));
}

bool is_beside_schema(const weir_value& value) {
    return value.count == 2 && data::find_field(value, "schema") != nullptr;
}

// The only field of a value, as HoistField makes it, or the payload beside a schema; else empty.
std::string_view wrapper_in(const weir_value& value) {
    if (is_beside_schema(value)) return "payload";
    std::vector<std::string_view> names;
    if (value.count == 1) add_names(value, names);
    return names.empty() ? "" : names.front();
}

// `wrapped` may also be a change event, or JSON that was read as text.
bool has_wrapped_value(const weir_value& wrapped, const std::string& name) {
    if (wrapped.kind == WEIR_STRING)
        return data::text(wrapped).starts_with('{') &&
               data::text(wrapped).contains('"' + name + "\":");
    const auto has_it = [&](const weir_value* row) {
        return row != nullptr && has_value(*row, name);
    };
    return has_it(&wrapped) || has_it(data::find_field(wrapped, "after")) ||
           has_it(data::find_field(wrapped, "before"));
}

// Masks see only the outermost fields.
read_result check_wrapped_row(const kafka::message& at, const weir_value& value,
                              std::span<const std::string> hidden) {
    const auto wrapper = wrapper_in(value);
    const auto* wrapped = wrapper.empty() ? nullptr : data::find_field(value, wrapper);
    // After Flatten, the mask has a name such as `row.email`.
    const auto hides_wrapper = [&](std::string_view each) {
        return each.starts_with(wrapper) &&
               (each == wrapper || std::string_view("._").contains(each[wrapper.size()]));
    };
    if (wrapped == nullptr || std::ranges::any_of(hidden, hides_wrapper)) return {};
    const auto found = std::ranges::find_if(
        hidden, [&](const std::string& each) { return has_wrapped_value(*wrapped, each); });
    if (found == hidden.end()) return check_wrapped_row(at, *wrapped, hidden);
    const auto* remedy =
        "undo the edit that nests the row, delete the topic, and reset its writer and this sink; "
        "or put ExtractField$Value before the mask";
    if (is_beside_schema(value)) remedy = "set converter = \"json_schema\"";
    if (wrapped->kind == WEIR_STRING) remedy = "read it as JSON, with converter = \"auto\"";
    return std::unexpected(cannot_heal(fmt::format(
        "{}-{}@{} has the hidden field \"{}\" inside \"{}\", where the mask does not find it; {}",
        at.topic, at.partition, at.offset, *found, wrapper, remedy)));
}

// Unlike a step, field.exclude.list also hides a field under its name for Avro.
read_result check_spelling(const kafka::message& at, std::span<const std::string_view> names,
                           std::span<const std::string> hidden, bool is_field_list) {
    for (const auto& each : hidden) {
        if (std::ranges::count(names, each) > 0) continue;
        const auto for_avro = base::adjusted_name(each, base::name_adjustment::avro);
        if (is_field_list && std::ranges::count(names, for_avro) > 0) continue;
        for (const auto name : names) {
            if (!base::is_misspelling(each, name) || std::ranges::count(hidden, name) > 0) continue;
            return std::unexpected(cannot_heal(fmt::format(
                "a mask has \"{0}\", but the field in {1}-{2}@{3} is \"{4}\", which would be "
                "written; hide \"{4}\" too, or limit the mask to other topics",
                each, at.topic, at.partition, at.offset, name)));
        }
    }
    return {};
}

// An Avro alias renames a field, also in older records. `named`: by the sink's masks and lists.
read_result check_aliases(const kafka::message& at, const data::schema& row,
                          std::span<const std::string> named) {
    for (const auto& each : std::span(row.parameters, row.parameter_count)) {
        if (data::view(each.key) != data::alias_hint) continue;
        const auto [name, former] = data::split_hint(data::view(each.value));
        if (std::ranges::count(named, former) == 0 || std::ranges::count(named, name) > 0 ||
            data::field_index(row, former))
            continue;
        return std::unexpected(
            cannot_heal(fmt::format("a mask or field list has \"{0}\", but the schema of "
                                    "{1}-{2}@{3} has renamed that field "
                                    "to \"{4}\"; add \"{4}\" there",
                                    former, at.topic, at.partition, at.offset, name)));
    }
    return {};
}

}  // namespace

mask_watch::mask_watch(const task_setup& setup)
    : setup_(setup), has_masks_(pipeline::has_field_masks(*setup.component)) {
    setup.history->topic_fields.clear();
}

read_result mask_watch::load(const kafka::message& next, watched_topic& into) const {
    const auto listing = setup_.topics->list([this] { return setup_.control->is_ending(); });
    if (!listing) return std::unexpected(asked());
    if (listing->error) return std::unexpected(may_heal(listing->error->text));
    std::vector<kafka::topic_info> own;
    std::ranges::copy_if(listing->topics, std::back_inserter(own),
                         [&](const auto& each) { return each.name == next.topic; });
    const auto committed = group_offsets_reader(*setup_.options).read(setup_, own);
    // A sink that keeps its offsets in its destination can run without its group.
    if (!committed && committed.error().code == kafka::group_denied) return {};
    if (!committed) return std::unexpected(may_heal(offsets_problem(setup_, committed.error())));
    bool is_rewound = false;
    for (const auto& each : *committed) {
        const auto mark = core::read_mark(each.metadata, each.offset);
        into.fields.merge(mark.fields);
        const bool has_delivered = each.offset > std::max<std::int64_t>(mark.delivered_from, 0);
        into.awaits_first_row &= mark.fields.empty() ? !has_delivered : mark.fields == no_row_yet;
        is_rewound |= each.partition == next.partition && each.offset > next.offset;
    }
    // A restored target gets records from before the stored fields, which would look renamed.
    if (is_rewound) into.fields.clear();
    return {};
}

void mask_watch::add_key_names(const weir_value& key) {
    const auto row_count = names_.size();
    add_names(key, names_);
    key_names_.resize(names_.size() - row_count);
    for (std::size_t index = 0; index < key_names_.size(); ++index) {
        auto& name = names_[row_count + index];
        name = key_names_[index].assign(key_prefix).append(name);
    }
    // An end mark, by which check_key() knows that a stored history has the whole key.
    names_.push_back(key_prefix);
}

read_result mask_watch::check_key(const kafka::message& message, const watched_topic& topic,
                                  std::uint32_t table) const {
    for (const std::string_view each : key_names_) {
        const auto name = each.substr(key_prefix.size());
        if (std::ranges::count(topic.hidden, name) == 0 || !topic.fields.is_known(name, table) ||
            topic.fields.is_known(each, table))
            continue;
        if (!topic.fields.is_known(key_prefix, table) ||
            pipeline::hides_key_field(*setup_.component, name))
            continue;
        return std::unexpected(cannot_heal(
            fmt::format("the hidden field \"{}\" has become part of the key at {}-{}@{}, and key "
                        "columns are always written; undo that edit, delete the topic, and reset "
                        "its writer and this sink; or remove the mask",
                        name, message.topic, message.partition, message.offset)));
    }
    return {};
}

mask_watch::watched_topic mask_watch::watch(const std::string& name,
                                            const record_decoder& decoder) const {
    const auto& sink = *setup_.component;
    const auto& ask = setup_.options->shape_of;
    const auto role = data::role_in(decoder.types_header());
    const auto extracts_field = [](const auto& step) {
        return step.type.ends_with("ExtractField$Value");
    };
    const auto first_mask = std::ranges::find_if(sink.smt, pipeline::hides_values);
    return {.hidden = pipeline::hidden_inputs(sink, name),
            .listed = pipeline::listed_inputs(sink, name),
            .shape = ask ? ask(name) : pipeline::topic_shape::unknown,
            .writes_key = !sink.smt.empty() &&
                          pipeline::writes_input_key(sink, role && data::is_view_role(*role)),
            .checks_wrappers = std::none_of(sink.smt.begin(), first_mask, extracts_field),
            .copies = pipeline::unhidden_copies(sink, name)};
}

// Finds a typo that no former definition shows. A mask that has been in use is left alone.
read_result mask_watch::check_first_row(const kafka::message& message, watched_topic& topic,
                                        const weir_value& value, bool is_event) {
    const auto* row = is_event ? data::find_field(value, "after") : &value;
    // The old row of a delete may be written too, but it may have only the key columns.
    const bool is_whole = !data::is_null(*row) && !is_rewritten_delete(*row);
    if (const auto* before = is_event && !is_whole ? data::find_field(value, "before") : nullptr)
        row = before;
    names_.clear();
    add_names(*row, names_);
    const bool is_field_list = std::ranges::none_of(setup_.component->smt, pipeline::hides_values);
    if (auto checked = check_spelling(message, names_, topic.hidden, is_field_list); !checked)
        return checked;
    if (!is_whole || names_.empty()) return {};
    topic.awaits_first_row = false;
    topic.fields.clear();
    setup_.history->topic_fields[std::string(message.topic)] = topic.fields.stored();
    return {};
}

read_result mask_watch::check_wrappers(const kafka::message& message, watched_topic& topic,
                                       const weir_value& value) const {
    const auto is_present = [&](const auto& each) { return has_value(value, each); };
    topic.expects_mask = topic.expects_mask || std::ranges::any_of(topic.hidden, is_present);
    if (!topic.checks_wrappers || !topic.expects_mask) return {};
    // A Postgres sink removes the schema before it applies field.exclude.list.
    if (is_beside_schema(value) &&
        std::ranges::none_of(setup_.component->smt, pipeline::hides_values))
        return {};
    return check_wrapped_row(message, value, topic.hidden);
}

read_result mask_watch::check_row(const kafka::message& message, const record_decoder& decoder) {
    using enum pipeline::topic_shape;
    auto found = topics_.find(message.topic);
    if (found == topics_.end()) {
        const std::string name(message.topic);
        found = topics_.emplace(name, watch(name, decoder)).first;
        found->second.awaits_first_row = !setup_.origin.began_earlier;
        if (auto loaded = load(message, found->second); !loaded) return loaded;
        found->second.expects_mask =
            !setup_.origin.began_earlier || !found->second.fields.stored().empty();
        if (found->second.awaits_first_row) setup_.history->topic_fields[name] = no_row_yet;
    }
    auto& [name, topic] = *found;
    const auto& value = decoder.original();
    const auto* source = data::find_field(value, "source");
    const auto* after = data::find_field(value, "after");
    const bool is_event =
        source != nullptr && after != nullptr && data::find_field(value, "op") != nullptr;
    for (const auto& each : topic.copies) {
        if (is_event && has_value(value, each)) return exposure(message, each.name);
    }
    if (auto checked = check_wrappers(message, topic, value); !checked) return checked;
    const bool is_typed =
        !decoder.types_header().empty() || value.kind == WEIR_STRUCT ||
        (value.kind == WEIR_MAP && value.schema != nullptr && value.schema->type == WEIR_STRUCT);
    if (!is_event && !is_typed) return {};
    const auto& row = is_event ? *after : value;
    if (row.schema != nullptr && row.schema != topic.checked_schema) {
        auto checked = check_aliases(message, *row.schema, topic.hidden);
        if (checked) checked = check_aliases(message, *row.schema, topic.listed);
        if (!checked) return checked;
        topic.checked_schema = row.schema;
    }
    if (topic.awaits_first_row) {
        if (auto checked = check_first_row(message, topic, value, is_event); !checked)
            return checked;
    }
    names_.clear();
    add_names(row, names_);
    if (const auto field = find_copied_field(row, names_, topic.hidden); !field.empty())
        return exposure(message, field);
    // Only these records have the same fields until an edit or a migration changes them.
    if (!is_event && topic.shape != one_table) return {};
    if (names_.empty()) return {};
    const auto omitted = omitted_columns(decoder.types_header(), row);
    names_.insert(names_.end(), omitted.begin(), omitted.end());
    key_names_.clear();
    if (topic.writes_key) add_key_names(decoder.original_key());
    const core::field_history::row next{names_, topic.shape == one_table ? 0 : table_in(*source)};
    // Another task may have seen a later row meanwhile.
    if (setup_.component->tasks > 1 && topic.fields.has_other_fields(next)) {
        if (auto loaded = load(message, topic); !loaded) return loaded;
    }
    if (auto checked = check_key(message, topic, next.table); !checked) return checked;
    const auto renamed = is_rewritten_delete(row) ? topic.fields.find_rename(next, topic.hidden)
                                                  : topic.fields.add(next, topic.hidden);
    if (renamed) return std::unexpected(cannot_heal(describe(message, *renamed)));
    if (topic.fields.stored().empty()) return {};
    if (auto& stored = setup_.history->topic_fields[name]; stored != topic.fields.stored())
        stored = topic.fields.stored();
    return {};
}

}  // namespace weir::connect::worker
