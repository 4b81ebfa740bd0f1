#include "transforms/smt/chain.hpp"

#include <algorithm>
#include <array>

#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::string_view package = "org.apache.kafka.connect.transforms.";

struct kind_of_step {
    std::string_view name;
    bool sided;  // X$Key and X$Value
    made_step (*make)(const making&);
};
constexpr std::array kinds = {kind_of_step{"Cast", true, make_cast},
                              kind_of_step{"DropHeaders", false, make_drop_headers},
                              kind_of_step{"ExtractField", true, make_extract_field},
                              kind_of_step{"Filter", false, make_filter},
                              kind_of_step{"Flatten", true, make_flatten},
                              kind_of_step{"HeaderFrom", true, make_header_from},
                              kind_of_step{"HoistField", true, make_hoist_field},
                              kind_of_step{"InsertField", true, make_insert_field},
                              kind_of_step{"InsertHeader", false, make_insert_header},
                              kind_of_step{"MaskField", true, make_mask_field},
                              kind_of_step{"RegexRouter", false, make_regex_router},
                              kind_of_step{"ReplaceField", true, make_replace_field},
                              kind_of_step{"SetSchemaMetadata", true, make_set_schema_metadata},
                              kind_of_step{"TimestampConverter", true, make_timestamp_converter},
                              kind_of_step{"TimestampRouter", false, make_timestamp_router},
                              kind_of_step{"ValueToKey", false, make_value_to_key}};

struct vendor_step {
    std::string_view class_name;
    made_step (*make)(const making&);

    std::string_view short_name() const { return class_name.substr(class_name.rfind('.') + 1); }
};
constexpr vendor_step vendor_steps[] = {
    {"io.confluent.connect.transforms.Drop$Key", make_drop},
    {"io.confluent.connect.transforms.Drop$Value", make_drop},
    {"io.confluent.connect.transforms.ExtractTopic$Header", make_header_topic},
    {"io.confluent.connect.transforms.ExtractTopic$Key", make_extract_topic},
    {"io.confluent.connect.transforms.ExtractTopic$Value", make_extract_topic},
    {"io.confluent.connect.transforms.Filter$Key", make_value_filter},
    {"io.confluent.connect.transforms.Filter$Value", make_value_filter},
    {"io.confluent.connect.transforms.Flatten$Key", make_flatten},
    {"io.confluent.connect.transforms.Flatten$Value", make_flatten},
    {"io.confluent.connect.transforms.MessageTimestampRouter", make_message_time_router},
    {"io.confluent.connect.transforms.TombstoneHandler", make_tombstone_handler},
    {"io.debezium.transforms.ByLogicalTableRouter", make_logical_table_router},
    {"io.debezium.transforms.ExtractChangedRecordState", make_changed_fields},
    {"io.debezium.transforms.ExtractNewRecordState", make_extract_row},
    {"io.debezium.transforms.HeaderToValue", make_header_to_value},
    {"io.debezium.transforms.TimezoneConverter", make_timezone_converter},
    {"io.debezium.transforms.ToLogicalTopicRouter", make_logical_topic_router},
    {"io.debezium.transforms.UnwrapFromEnvelope", make_extract_row},
    {"io.debezium.transforms.outbox.EventRouter", make_outbox_router},
    {"io.debezium.transforms.partitions.PartitionRouting", make_partition_routing},
};

[[gnu::cold]] std::string unknown_step(std::string_view type) {
    auto name = type.substr(type.rfind('.') + 1);
    std::vector<std::string_view> names(kinds.size() + std::size(vendor_steps));
    auto next = std::ranges::transform(kinds, names.begin(), &kind_of_step::name).out;
    std::ranges::transform(vendor_steps, next, &vendor_step::short_name);
    name = name.substr(0, name.find('$'));
    // Kafka's Filter does not replace Debezium's, which runs a script.
    return joined(
        {"there is no transform \"", type, "\"", name == "Filter" ? "" : suggestion(name, names)});
}

// The kind and the side that a type names; the error says what is wrong with it.
struct found_step {
    made_step (*make)(const making&) = nullptr;
    side on = side::value;
};

[[gnu::cold]] std::expected<found_step, std::string> find_step(std::string_view type) {
    const auto whole = type;
    if (type.starts_with(package)) type.remove_prefix(package.size());
    for (const auto& each : vendor_steps) {
        if (type == each.class_name || type == each.short_name())
            return found_step{each.make, type.ends_with("$Key") ? side::key : side::value};
    }
    const auto dollar = type.find('$');
    const auto name = type.substr(0, dollar);
    const auto* const found = std::ranges::find(kinds, name, &kind_of_step::name);
    if (found == kinds.end()) return std::unexpected(unknown_step(whole));
    const auto where = dollar == std::string_view::npos ? "" : type.substr(dollar);
    if (found->sided && where != "$Key" && where != "$Value")
        return std::unexpected(std::string(name) +
                               " applies to either the key or the value: write " +
                               std::string(name) + "$Key or " + std::string(name) + "$Value");
    if (!found->sided && !where.empty())
        return std::unexpected(std::string(name) + " does not accept the suffix $Key or $Value");
    return found_step{found->make, where == "$Key" ? side::key : side::value};
}

// What route() does with a step.
enum class routing : std::uint8_t { skip, apply, drop_value };

routing routing_of(const found_step& found, const data::transform_step& step) {
    const auto make = found.make;
    if (make == make_regex_router || make == make_timestamp_router) return routing::apply;
    if (make == make_logical_table_router || make == make_logical_topic_router)
        return routing::apply;
    if (make == make_outbox_router) return routing::apply;
    if (make == make_extract_topic || make == make_header_topic) return routing::drop_value;
    if (make == make_message_time_router) return routing::drop_value;
    // A later predicate may test the header.
    if (make == make_insert_header) return routing::apply;
    if (make == make_filter && step.predicate.ends_with("TopicNameMatches")) return routing::apply;
    const bool reshapes = make == make_extract_field || make == make_flatten ||
                          make == make_hoist_field || make == make_extract_row || make == make_drop;
    return reshapes && found.on == side::value ? routing::drop_value : routing::skip;
}

struct link {
    std::string type;
    made_step made;
    made_predicate only_if;  // null: always
    bool negate = false;
    routing in_route = routing::skip;
};

class chain final : public data::record_transform {
  public:
    std::expected<bool, data::transform_error> apply(data::record& change,
                                                     data::arena& memory) override {
        return run(change, memory, false);
    }
    std::expected<bool, data::transform_error> route(data::record& change,
                                                     data::arena& memory) override {
        return run(change, memory, true);
    }

    std::expected<bool, data::transform_error> run(data::record& change, data::arena& memory,
                                                   bool only_routes) {
        for (const auto& each : links_) {
            if (each.only_if && each.only_if->test(change) == each.negate) continue;
            if (only_routes && each.in_route != routing::apply) {
                if (each.in_route == routing::drop_value && change.value.count > 0) return false;
                continue;
            }
            running_ = each.type;
            auto done =
                only_routes ? each.made->route(change, memory) : each.made->apply(change, memory);
            if (!done && unwraps_ && !each.type.ends_with("$Key") &&
                done.error().ends_with("found: null"))
                done.error() +=
                    "; to let deletes pass, give the step a negated RecordIsTombstone predicate";
            if (!done)
                return std::unexpected(data::transform_error{each.type, std::move(done.error())});
            if (!*done) return false;
        }
        return true;
    }

    // Appends a step, or what is wrong with it.
    [[gnu::cold]] void add(const data::transform_step& step, findings& problems) {
        const auto found = find_step(step.type);
        link added{.type = step.type, .made = nullptr, .only_if = nullptr, .negate = step.negate};
        if (!found) {
            problems.push_back({"type", found.error()});
        } else {
            unwraps_ = unwraps_ || found->make == make_extract_row;
            added.in_route = routing_of(*found, step);
            added.made = found->make({.options = step.options,
                                      .on = found->on,
                                      .schemas = schemas_,
                                      .problems = problems,
                                      .warn = &warn_of_step_});
        }
        if (!step.predicate.empty())
            added.only_if = make_predicate(step.predicate, {.options = step.predicate_options,
                                                            .on = side::value,
                                                            .schemas = schemas_,
                                                            .problems = problems});
        else if (step.negate)
            problems.push_back({"negate", "there is no predicate to negate"});
        links_.push_back(std::move(added));
    }

  private:
    data::schema_store schemas_;
    std::vector<link> links_;
    bool unwraps_ = false;      // a step may turn deletes into null
    std::string_view running_;  // the type of the current step
    warning_sink warn_of_step_ = [this](std::string_view text) {
        if (warn) warn(joined({running_.substr(running_.rfind('.') + 1), ": ", text}));
    };
};

// Makes the step without options, to see which table it reads.
void describe(std::string_view prefix, std::string_view name,
              std::vector<data::step_description>& into) {
    constexpr std::string_view types[] = {"STRING", "BOOLEAN", "INT", "LIST", "LIST"};
    auto& out = into.emplace_back();
    out.class_name.append(prefix).append(name);
    out.is_predicate = prefix == predicate_package;
    const written_options none;
    data::schema_store schemas;
    findings ignored;
    std::span<const option> table;
    const making from{none, side::value, schemas, ignored, &table};
    if (out.is_predicate) {
        make_predicate(name, from);
    } else {
        find_step(out.class_name)->make(from);
    }
    for (const auto& each : table) {
        out.options.push_back({each.name, types[static_cast<std::size_t>(each.type)], each.required,
                               each.initial, each.valid});
    }
}

[[gnu::cold]] std::vector<data::step_description> describe_all() {
    std::vector<data::step_description> out;
    for (const auto& each : kinds) {
        for (const std::string_view suffix : {"", "$Key", "$Value"}) {
            if (each.sided != suffix.empty())
                describe(package, std::string(each.name).append(suffix), out);
        }
    }
    for (const auto& each : vendor_steps)
        describe("", each.class_name, out);
    for (const auto each : predicate_names)
        describe(predicate_package, each, out);
    return out;
}

}  // namespace

const std::vector<data::step_description>& describe_steps() {
    static const auto all = describe_all();
    return all;
}

std::expected<std::unique_ptr<data::record_transform>, std::vector<data::transform_problem>>
make_chain(const std::vector<data::transform_step>& steps) {
    auto made = std::make_unique<chain>();
    std::vector<data::transform_problem> problems;
    for (std::size_t index = 0; index < steps.size(); ++index) {
        findings found;
        made->add(steps[index], found);
        for (auto& each : found)
            problems.push_back({index, std::move(each.option), std::move(each.reason)});
    }
    if (!problems.empty()) return std::unexpected(std::move(problems));
    return made;
}

}  // namespace weir::transforms::smt
