// Debezium's ExtractNewRecordState: replaces a change event with its row.
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/fields.hpp"
#include "transforms/smt/json_text.hpp"
#include "transforms/smt/object_builder.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array extract_row_options = {
    option{.name = "delete.tombstone.handling.mode",
           .valid = "tombstone|drop|rewrite|rewrite-with-tombstone|delete-to-tombstone",
           .any_case = true},
    option{.name = "route.by.field"}, option{.name = "add.fields", .type = option_type::list},
    option{.name = "add.fields.prefix", .initial = "__"},
    option{.name = "add.headers", .type = option_type::list},
    option{.name = "add.headers.prefix", .initial = "__"},
    option{.name = "drop.fields.header.name"},
    option{.name = "drop.fields.from.key", .type = option_type::boolean, .initial = "false"},
    option{.name = "drop.fields.keep.schema.compatible",
           .type = option_type::boolean,
           .initial = "true"},
    replace_null_option,
    // Of earlier versions of Debezium.
    option{.name = "delete.handling.mode", .valid = "drop|rewrite|none", .any_case = true},
    option{.name = "drop.tombstones", .type = option_type::boolean},
    option{.name = "add.source.fields", .type = option_type::list},
    option{.name = "operation.header", .type = option_type::boolean}};

// One item of add.fields or add.headers: "source.ts_ms:changed_at".
struct event_field {
    std::string parent;  // empty: the envelope
    std::string field;
    std::string output;
};

std::string_view usual_parent(std::string_view field) {
    for (const auto* each : {"op", "ts_ms", "ts_us", "ts_ns"}) {
        if (field == each) return "";
    }
    for (const auto* each : {"id", "total_order", "data_collection_order"}) {
        if (field == each) return "transaction";
    }
    return "source";
}

std::vector<event_field> read_event_fields(const making& from, const settings& given,
                                           const std::string& name) {
    auto items = given.list(name);
    if (name == "add.headers" && given.boolean("operation.header")) items.emplace_back("op");
    for (const auto& each : given.list("add.source.fields")) {
        if (name == "add.fields") items.push_back(joined({"source.", each, ":", each}));
    }
    const auto prefix = given.text_or_empty(name + ".prefix");
    std::vector<event_field> out(items.size());
    for (std::size_t index = 0; index < items.size(); ++index) {
        const auto parts = base::split(items[index], ':');
        const auto path = base::split(parts[0], '.');
        if (parts.size() > 2 || path.size() > 2 || path.back().empty() || parts.back().empty())
            from.refuse(name, joined({"\"", items[index],
                                      "\" must have the form FIELD, STRUCT.FIELD or FIELD:NAME"}));
        auto& made = out[index];
        made.field = path.back();
        made.parent = path.size() == 1 ? usual_parent(path[0]) : path[0];
        made.output = joined({prefix, parts.size() == 1 ? base::join(path, "_") : parts[1]});
        if (name == "add.fields" && std::ranges::count(out, made.output, &event_field::output) > 1)
            from.refuse(name, joined({"adds the field ", made.output, " twice"}));
    }
    return out;
}

class extract_row final : public step {
  public:
    extract_row(const making& from, const settings& given)
        : builder_(from.schemas, from.warn),
          text_(from.schemas.plain(WEIR_STRING)),
          optional_text_(from.schemas.plain(WEIR_STRING, true)),
          fields_(read_event_fields(from, given, "add.fields")),
          headers_(read_event_fields(from, given, "add.headers")),
          route_field_(given.text_or_empty("route.by.field")),
          drop_header_(given.text_or_empty("drop.fields.header.name")),
          drops_from_key_(given.boolean("drop.fields.from.key")),
          keeps_required_(given.boolean("drop.fields.keep.schema.compatible")),
          uses_defaults_(given.boolean(replace_null_option.name)),
          no_event_(from.warn),
          no_field_(from.warn),
          no_row_(from.warn) {
        auto mode = base::lower(given.text_or_empty("delete.tombstone.handling.mode"));
        keeps_tombstones_ = mode == "rewrite-with-tombstone";
        const auto earlier_mode = given.text("delete.handling.mode");
        const bool has_earlier_flag = given.text("drop.tombstones").has_value();
        if (mode.empty() && (earlier_mode || has_earlier_flag)) {
            mode = base::lower(earlier_mode.value_or("drop"));
            keeps_tombstones_ = has_earlier_flag && !given.boolean("drop.tombstones");
        }
        if (mode == "drop") deletes_ = delete_form::dropped;
        if (mode == "delete-to-tombstone") deletes_ = delete_form::tombstone;
        if (mode.starts_with("rewrite")) deletes_ = delete_form::row;
    }

    outcome apply(data::record& change, data::arena& memory) override {
        if (data::is_null(change.value)) return pass_tombstone(change, memory);
        delete_headers_.clear();
        const auto event = event_in(change.value);
        if (!event) {
            report_no_event(change, no_event_);
            return true;
        }
        const bool is_delete = data::is_null(event->after);
        const auto& row = is_delete ? event->before : event->after;
        // A view's delete may have only a key.
        if (data::is_null(row) && event->op != 'd') {
            no_row_.report(
                {"dropped a truncate of ", data::view(change.topic), ", because it has no row"});
            return false;
        }
        if (is_delete && deletes_ == delete_form::dropped) return false;
        change.key = without_json_schema(change.key);
        add_headers(*event, change, memory);
        if (auto routed = route_by(row, change); !routed) return routed;
        if (is_delete && (deletes_ != delete_form::row || data::is_null(row))) {
            change.value = deletes_ == delete_form::typed_null ? event->after : data::make_null();
        } else if (auto built = build_row(*event, change.value, memory); !built) {
            return built;
        }
        return drop_header_.empty() ? true : drop_fields(change, memory);
    }

  private:
    enum class delete_form : std::uint8_t { typed_null, tombstone, row, dropped };

    void add_headers(const change_event& event, data::record& change, data::arena& memory) {
        // In a Debezium source, a tombstone shares the headers of the delete event before it.
        const bool are_shared = keeps_tombstones_ && event.op == 'd' && change.offset < 0;
        if (are_shared) delete_memory_.clear();
        for (const auto& each : headers_) {
            const auto found = value_of(each, event);
            if (!found) continue;
            add_header(change, each.output, *found, memory);
            if (are_shared)
                delete_headers_.emplace_back(each.output, data::deep_copy(*found, delete_memory_));
        }
    }

    bool pass_tombstone(data::record& change, data::arena& memory) {
        change.key = without_json_schema(change.key);
        for (const auto& [name, value] : delete_headers_)
            add_header(change, name, data::deep_copy(value, memory), memory);
        delete_headers_.clear();
        for (const auto& each : headers_) {
            if (each.field == "op")
                add_header(change, each.output, data::make_string("d", text_), memory);
        }
        return keeps_tombstones_;
    }

    std::optional<data::value> value_of(const event_field& wanted, const change_event& event) {
        const auto parent =
            wanted.parent.empty() ? event.envelope : member_of(event.envelope, wanted.parent);
        if (parent && data::is_null(*parent) && parent->schema == nullptr) return parent;
        auto found = parent ? member_of(*parent, wanted.field) : std::nullopt;
        if (!found) found = member_of(event.envelope, wanted.field);
        if (found) {
            found->schema = builder_.optional_without_default(found->schema);
        } else {
            no_field_.report(
                {"cannot add ", wanted.output, ", because the event has no field ", wanted.field});
        }
        return found;
    }

    outcome route_by(const data::value& row, data::record& change) const {
        if (route_field_.empty()) return true;
        const auto found = member_of(row, route_field_);
        if (!found) return refused({"route.by.field: the row has no column ", route_field_});
        const auto topic = or_default(*found);
        if (data::is_null(topic)) return true;
        if (topic.kind != WEIR_STRING)
            return refused({"route.by.field: the column ", route_field_, " is not a string"});
        if (!base::java_trim(data::text(topic)).empty())
            change.topic = data::text_of(data::text(topic));
        return true;
    }

    outcome build_row(const change_event& event, data::value& into, data::arena& memory) {
        const bool is_delete = data::is_null(event.after);
        auto row = is_delete ? event.before : event.after;
        if (deletes_ == delete_form::row && uses_defaults_ && is_struct(row)) {
            const auto filled = memory.take_array<data::value>(row.count);
            for (std::size_t index = 0; index < row.count; ++index)
                filled[index] = or_default(member_at(row, index));
            row.of.items = filled.data();
        }
        builder_.begin_with(row);
        if (deletes_ == delete_form::row)
            builder_.add("__deleted", data::make_string(is_delete ? "true" : "false",
                                                        is_struct(row) ? optional_text_ : nullptr));
        for (const auto& each : fields_) {
            if (const auto found = value_of(each, event)) builder_.add(each.output, *found);
        }
        return builder_.finish(into, memory);
    }

    outcome drop_fields(data::record& change, data::arena& memory) {
        const auto* header = find_header(change, drop_header_);
        if (header == nullptr || data::is_null(*header)) return true;
        // A sink reads the header as text.
        const bool is_text = header->kind == WEIR_STRING || header->kind == WEIR_BYTES;
        const auto list = is_text ? read_json_text(data::text(*header), memory) : *header;
        if (!list || list->kind != WEIR_ARRAY)
            return refused({"the header ", drop_header_, " is not a list of field names"});
        std::vector<std::string> names;
        for (const auto& each : data::items(*list)) {
            if (each.kind == WEIR_STRING) names.emplace_back(data::text(each));
        }
        const name_set dropped(std::move(names));
        if (drops_from_key_) {
            if (auto done = drop_from(change.key, dropped, memory); !done) return done;
        }
        return drop_from(change.value, dropped, memory);
    }

    outcome drop_from(data::value& object, const name_set& dropped, data::arena& memory) {
        if (!is_object(object)) return true;
        builder_.begin({.is_typed = is_struct(object), .like = object.schema});
        for (std::size_t index = 0; index < object.count; ++index) {
            const auto member = member_at(object, index);
            const bool is_required = member.schema != nullptr && member.schema->optional == 0;
            if ((keeps_required_ && is_required) || !dropped.contains(name_at(object, index)))
                builder_.add(name_at(object, index), member);
        }
        return builder_.finish(object, memory);
    }

    object_builder builder_;
    const data::schema* text_;
    const data::schema* optional_text_;
    std::vector<event_field> fields_;
    std::vector<event_field> headers_;
    std::vector<std::pair<std::string_view, data::value>> delete_headers_;  // of the last record
    data::arena delete_memory_;
    std::string route_field_;
    std::string drop_header_;
    bool drops_from_key_;
    bool keeps_required_;
    bool uses_defaults_;
    bool keeps_tombstones_ = false;
    delete_form deletes_ = delete_form::typed_null;
    step_warning no_event_;
    step_warning no_field_;
    step_warning no_row_;
};

}  // namespace

made_step make_extract_row(const making& from) {
    return std::make_unique<extract_row>(from, from.read(extract_row_options));
}

}  // namespace weir::transforms::smt
