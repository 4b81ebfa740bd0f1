// Debezium's ByLogicalTableRouter and ToLogicalTopicRouter: send several tables to one topic, name
// the schemas after that topic, and add the original topic to the key.
#include <array>

#include "base/text/avro_name.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/name_rewriter.hpp"
#include "transforms/smt/object_builder.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array logical_router_options = {
    option{.name = "topic.regex", .required = true, .filled = true},
    option{.name = "topic.replacement", .required = true, .filled = true},
    option{.name = "key.enforce.uniqueness", .type = option_type::boolean, .initial = "true"},
    option{.name = "key.field.name", .filled = true}, option{.name = "key.field.regex"},
    option{.name = "key.field.replacement"},
    option{.name = "schema.name.adjustment.mode",
           .initial = "none",
           .valid = "none|avro|avro_unicode",
           .any_case = true},
    // These never change a record.
    option{.name = "logical.table.cache.size", .type = option_type::integer},
    option{.name = "logical.destination.cache.size", .type = option_type::integer}};

class logical_router final : public step {
  public:
    logical_router(const making& from, const settings& given, const char* key_field)
        : builder_(from.schemas, from.warn),
          text_(from.schemas.plain(WEIR_STRING)),
          unmatched_(from.warn),
          topics_(from, given, "topic."),
          identifiers_(from, given, "key.field."),
          adjustment_(
              base::name_adjustment_of(given.text_or_empty("schema.name.adjustment.mode"))) {
        if (given.boolean("key.enforce.uniqueness"))
            key_field_ = given.text("key.field.name").value_or(key_field);
        if (!given.text_or_empty("key.field.regex").empty() &&
            given.text_or_empty("key.field.replacement").empty())
            from.refuse("key.field.replacement", "is required if key.field.regex is set");
    }

    // A table's definition is dropped if it would name another key than the records have.
    outcome route(data::record& change, data::arena& memory) override {
        return !rename_topic(change, memory) || key_field_.empty() || change.value.count == 0;
    }

    outcome apply(data::record& change, data::arena& memory) override {
        const auto original = data::view(change.topic);
        if (!rename_topic(change, memory)) {
            if (topic_.empty() && event_in(change.value))
                unmatched_.report({"topic.regex has matched no topic yet, including ", original});
            return true;
        }
        if (topic_ != data::view(change.topic)) {
            topic_ = data::view(change.topic);
            namespace_ = base::adjusted_name(topic_, adjustment_);
        }
        if (auto done = extend_key(change.key, original, memory); !done) return done;
        if (change.value.kind != WEIR_STRUCT) return true;
        auto event = event_in(change.value);
        return event ? rename_event(*event, change.value, memory) : true;
    }

  private:
    bool rename_topic(data::record& change, data::arena& memory) {
        const auto topic = topics_.rewrite(data::view(change.topic), memory).value_or("");
        if (!topic.empty()) change.topic = data::text_of(topic);
        return !topic.empty();
    }

    object_shape renamed(const data::value& object, std::string_view suffix) {
        return {.like = object.schema,
                .is_optional = object.schema != nullptr && object.schema->optional != 0,
                .name = name_.assign(namespace_).append(suffix)};
    }

    outcome extend_key(data::value& key, std::string_view original, data::arena& memory) {
        if (data::is_null(key)) {
            key.schema = nullptr;
            return true;
        }
        if (key.kind != WEIR_STRUCT && key_field_.empty()) return true;
        key = without_json_schema(key);
        if (!is_object(key))
            return refused({"cannot add ", key_field_,
                            " to a key without fields; set key.enforce.uniqueness to false"});
        builder_.begin_with(key, renamed(key, ".Key"));
        if (!key_field_.empty()) {
            const auto identifier = identifiers_.rewrite(original, memory).value_or(original);
            builder_.add(key_field_, data::make_string(identifier, text_));
        }
        return builder_.finish(key, memory);
    }

    outcome rename_row(data::value& row, data::arena& memory) {
        if (row.schema == nullptr || row.schema->type != WEIR_STRUCT) return true;
        const bool is_null = data::is_null(row);
        if (is_null) {
            // The schema of a missing row is renamed too.
            const auto nulls = memory.take_array<data::value>(row.schema->field_count);
            std::ranges::fill(nulls, data::make_null());
            row = data::make_struct(nulls, row.schema);
        }
        builder_.begin_with(row, renamed(row, ".Value"));
        auto done = builder_.finish(row, memory);
        if (is_null) row = data::make_null(row.schema);
        return done;
    }

    outcome rename_event(change_event& event, data::value& into, data::arena& memory) {
        for (auto* row : {&event.before, &event.after}) {
            if (auto done = rename_row(*row, memory); !done) return done;
        }
        builder_.begin(renamed(event.envelope, ".Envelope"));
        for (std::size_t index = 0; index < event.envelope.count; ++index) {
            const auto name = name_at(event.envelope, index);
            auto member = member_at(event.envelope, index);
            if (name == "before") member = event.before;
            if (name == "after") member = event.after;
            builder_.add(name, member);
        }
        return builder_.finish(into, memory);
    }

    object_builder builder_;
    const data::schema* text_;
    step_warning unmatched_;
    name_rewriter topics_;
    name_rewriter identifiers_;
    base::name_adjustment adjustment_;
    std::string key_field_;  // empty: keys are unique already
    std::string topic_;      // of the latest record
    std::string namespace_;  // the same, adjusted
    std::string name_;
};

}  // namespace

made_step make_logical_table_router(const making& from) {
    return std::make_unique<logical_router>(from, from.read(logical_router_options),
                                            "__dbz__physicalTableIdentifier");
}

made_step make_logical_topic_router(const making& from) {
    return std::make_unique<logical_router>(from, from.read(logical_router_options),
                                            "__dbz__sourceIdentifier");
}

}  // namespace weir::transforms::smt
