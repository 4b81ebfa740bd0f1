#include "connect/pipeline/mask_reach.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/java_regex.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "connect/kafka/client.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

// Of the Postgres sink. Each item is "FIELD" or "TOPIC:FIELD".
constexpr std::string_view exclude_option = "field.exclude.list";
constexpr std::string_view key_prefix = "key.";

// A step or an option that leaves out data only in certain topics.
struct topic_mask {
    std::string identity;
    std::string subject;                // for the message
    std::vector<std::string> patterns;  // of those topics
    bool is_filter = false;
    bool follows_router = false;
    bool is_diverted = false;  // a router renames its topic first
};

std::vector<std::string> topics_of(const component& of) {
    if (of.kind != component_kind::source) return of.from;
    const auto pattern = pattern_of_source(of);
    return {pattern.empty() ? "*" : pattern};
}

std::string prefix_of(const std::string& pattern) {
    return pattern.substr(0, pattern.find_first_of(".?"));
}

// Tries the topic names that the definition spells out, in `from` or in the predicate.
bool is_diverted(const component& of, std::size_t index, const std::vector<std::string>& patterns) {
    const auto predicate =
        base::java_regex::of_pattern(kafka::value_of(of.smt[index].predicate_options, "pattern"));
    const auto topics = topics_of(of);
    auto names = topics;
    for (auto each : patterns) {
        std::ranges::replace(each, '?', '.');
        const auto has_it = [&](const auto& topic) { return patterns_meet(topic, each); };
        if (std::ranges::any_of(topics, has_it)) names.push_back(std::move(each));
    }
    return predicate && std::ranges::any_of(names, [&](const std::string& name) {
               if (has_wildcard(name) || !predicate->matches(name)) return false;
               const auto routed = routed_name(std::span(of.smt).first(index), name);
               return routed && !predicate->matches(*routed);
           });
}

std::vector<topic_mask> masks_of(const component& of) {
    std::vector<topic_mask> out;
    bool follows_router = false;
    for (std::size_t index = 0; index < of.smt.size(); ++index) {
        const auto& step = of.smt[index];
        follows_router |= is_router(step);
        if (!tests_topic(step) || step.negate || !(hides_values(step) || is_filter(step))) continue;
        const auto regex = kafka::value_of(step.predicate_options, "pattern");
        auto& mask = out.emplace_back();
        mask.identity = fmt::format("{}|{}", short_type(step.type), regex);
        mask.subject = fmt::format("the predicate \"{}\" of {}", regex, short_type(step.type));
        mask.patterns = patterns_of_regex(regex).value_or(std::vector{pattern_around_regex(regex)});
        mask.is_filter = is_filter(step);
        mask.follows_router = follows_router;
        mask.is_diverted = follows_router && is_diverted(of, index, mask.patterns);
    }
    for (const auto& each : list_of(of, exclude_option)) {
        if (!each.contains(':')) continue;
        const auto topic = each.substr(0, each.find(':'));
        const auto has_it = [&](const auto& input) { return patterns_meet(input, topic); };
        const auto routed = routed_name(of.smt, topic).value_or(topic) + each.substr(topic.size());
        out.push_back(
            {.identity = topic,
             .subject = fmt::format("\"{}\" in field.exclude.list", each),
             .patterns = {topic},
             .follows_router = follows_router,
             .is_diverted = std::ranges::any_of(of.from, has_it) &&
                            std::ranges::count(list_of(of, exclude_option), routed) == 0});
    }
    return out;
}

// Whether an item of field.exclude.list probably means one of the sink's inputs but does not have
// the form TOPIC:COLUMN, as with "public.users:email" or "public.users.email".
bool misnames_topic(const component& sink, const std::string& item) {
    const auto changes_names = [](const auto& step) {
        return is_router(step) || short_type(step.type).starts_with("Flatten");
    };
    const bool has_colon = item.contains(':');
    if (!has_colon && std::ranges::count(item, '.') < 2) return false;
    if (std::ranges::any_of(sink.smt, changes_names)) return false;
    const auto name = item.substr(0, has_colon ? item.find(':') : item.rfind('.'));
    const auto is_read = [&](const std::string& pattern) {
        return std::ranges::any_of(sink.from,
                                   [&](const auto& each) { return patterns_meet(each, pattern); });
    };
    if (is_read(name)) return !has_colon;
    return std::ranges::count(name, '.') < 2 && is_read("*." + name);
}

// Whether the definition shows that the mask misses topics that it is probably meant for.
bool is_lifted(const topic_mask& mask, const std::vector<std::string>& topics) {
    if (mask.follows_router) return mask.is_diverted;
    bool fits_other_prefix = false;
    for (const auto& pattern : mask.patterns) {
        const auto rest = pattern.substr(prefix_of(pattern).size());
        for (const auto& topic : topics) {
            if (patterns_meet(topic, pattern)) return false;
            fits_other_prefix |= !rest.empty() && patterns_meet(topic, prefix_of(topic) + rest);
        }
    }
    return fits_other_prefix;
}

std::string_view field_in(std::string_view excluded) {
    return excluded.substr(excluded.find(':') + 1);
}

bool is_hidden(const component& of, std::string_view field) {
    const auto hides_it = [&](const auto& step) {
        return std::ranges::count(hidden_fields(step), field) > 0;
    };
    return std::ranges::any_of(of.smt, hides_it) ||
           std::ranges::count(list_of(of, exclude_option), field, field_in) > 0;
}

// A field that is hidden after the first `step_count` steps.
struct hidden_field {
    std::string_view name;
    std::size_t step_count = 0;
    bool is_of_key = false;
};

// Whether the steps before the mask give the field a name that is not hidden.
bool is_renamed(const component& of, const hidden_field& field) {
    bool out = false;
    for (const auto& step : std::span(of.smt).first(field.step_count)) {
        if (!step.predicate.empty() || step.type.ends_with("$Key") != field.is_of_key) continue;
        for (const auto pair : base::split(kafka::value_of(step.options, "renames"), ',')) {
            const auto new_name = base::trim(pair.substr(pair.find(':') + 1));
            if (new_name == field.name) return false;
            out |= base::trim(pair.substr(0, pair.find(':'))) == field.name &&
                   !is_hidden(of, new_name);
        }
    }
    return out;
}

// Whether the steps before the mask nest the field, or flatten the event that contains it.
bool is_moved(const component& of, const hidden_field& field) {
    bool is_event =
        of.traits.captures_database && of.settings.text("format") != "flat" && !field.is_of_key;
    bool out = false;
    for (const auto& step : std::span(of.smt).first(field.step_count)) {
        if (step.type.ends_with("$Key") != field.is_of_key) continue;
        const auto type = short_type(step.type);
        if (type.starts_with("ExtractField") || type == "ExtractNewRecordState") {
            is_event = out = false;
        } else if (type.starts_with("HoistField")) {
            out = !field.name.starts_with(kafka::value_of(step.options, "field"));
        } else if (type.starts_with("Flatten") && is_event) {
            out = !field.name.starts_with("after") && !field.name.starts_with("before");
        }
    }
    return out;
}

// A tombstone has no value to hide.
bool is_only_for_tombstones(const component& of, const hidden_field& field) {
    if (field.is_of_key || field.step_count == of.smt.size()) return false;
    const auto& step = of.smt[field.step_count];
    return step.predicate.ends_with("RecordIsTombstone") && !step.negate;
}

std::vector<hidden_field> all_hidden_fields(const component& of) {
    std::vector<hidden_field> out;
    for (std::size_t index = 0; index < of.smt.size(); ++index) {
        for (const auto name : hidden_fields(of.smt[index]))
            out.push_back({name, index, of.smt[index].type.ends_with("$Key")});
    }
    for (const auto& each : list_of(of, exclude_option))
        out.push_back({field_in(each), of.smt.size()});
    return out;
}

std::string checksum_of(const std::string& text) {
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(text)));
}

bool is_unused(const topic_mask& mask, const component& of) {
    const auto is_read = [&](const std::string& pattern) {
        return std::ranges::any_of(
            of.from, [&](const auto& input) { return patterns_meet(input, pattern); });
    };
    return of.kind == component_kind::sink && !mask.is_filter && !mask.follows_router &&
           std::ranges::none_of(mask.patterns, is_read);
}

struct mask_state {
    std::string checksum;
    std::string cause;          // why it misses its data; empty if it does not
    std::string unused = {};    // a message if the mask names none of the sink's topics
    bool is_uncertain = false;  // no reason to refuse a new mask
};

std::vector<mask_state> mask_states(const component& of) {
    std::vector<mask_state> out;
    for (const auto& each : masks_of(of)) {
        const auto cause =
            fmt::format("{} would match its topics only {}", each.subject,
                        each.is_diverted ? "before the router" : "if they had another prefix");
        out.push_back({.checksum = checksum_of(each.identity),
                       .cause = is_lifted(each, topics_of(of)) ? cause : "",
                       .unused = is_unused(each, of)
                                     ? each.subject + " matches no topic of the new `from`"
                                     : "",
                       .is_uncertain = each.is_filter});
    }
    if (auto cause = find_misnamed_exclusion(of); !cause.empty())
        out.push_back({.checksum = checksum_of(cause), .cause = std::move(cause)});
    // Only sources need this check of `add.fields`, because a sink checks each record for copies.
    const bool adds_fields = of.kind == component_kind::source && unwraps_rows(of);
    const auto copies = adds_fields ? unhidden_copies(of, {}) : std::vector<event_copy>();
    for (const auto& each : all_hidden_fields(of)) {
        if (is_only_for_tombstones(of, each)) {
            out.push_back(
                {.checksum = checksum_of(std::string(each.name)),
                 .cause = fmt::format("the mask of \"{}\" applies only to tombstones", each.name),
                 .is_uncertain = true});
            continue;
        }
        const bool has_other_name = is_renamed(of, each);
        const bool is_copied = std::ranges::count(copies, each.name, &event_copy::column) > 0;
        const auto cause = fmt::format("a step renames or moves \"{}\" before its mask", each.name);
        out.push_back({.checksum = checksum_of(std::string(each.name)),
                       .cause = has_other_name || is_copied || is_moved(of, each) ? cause : "",
                       .is_uncertain = !has_other_name});
    }
    return out;
}

bool is_listed(const std::vector<std::string>& list, std::string_view text) {
    return std::ranges::count(list, text) > 0;
}

// The field's name in mask_list::fields.
std::string listed_name(const hidden_field& field) {
    return fmt::format("{}{}", field.is_of_key ? key_prefix : "", field.name);
}

// Finds a field whose mask has moved from the value to the key.
std::string find_swapped_side(const mask_list& listed, const component& now) {
    const auto hidden = all_hidden_fields(now);
    for (const auto& each : hidden) {
        if (!each.is_of_key || is_listed(listed.fields, listed_name(each))) continue;
        if (is_listed(listed.fields, each.name) &&
            std::ranges::count(hidden, each.name, listed_name) == 0)
            return fmt::format(
                "a mask now hides \"{}\" only in the key, so it would be written in the value; "
                "use $Value, or hide it in both for one run",
                each.name);
    }
    return {};
}

// Finds a field that has left the masks while a similar name has joined them.
std::string find_typo(const mask_list& listed, const component& now) {
    std::vector<std::string_view> added;
    for (const auto& each : all_hidden_fields(now)) {
        if (!is_listed(listed.fields, listed_name(each))) added.push_back(each.name);
    }
    for (std::string_view each : listed.fields) {
        if (each.starts_with(key_prefix) && !is_hidden(now, each))
            each.remove_prefix(key_prefix.size());
        if (is_hidden(now, each)) continue;
        if (const auto similar = base::nearest_of(added, each); !similar.empty())
            return fmt::format(
                "a mask now has \"{0}\" in place of \"{1}\", so \"{1}\" would be written; correct "
                "the name, or hide both for one run",
                similar, each);
    }
    return {};
}

bool was_read(const mask_list& listed, const std::string& topic) {
    return std::ranges::any_of(listed.inputs,
                               [&](const auto& each) { return patterns_meet(each, topic); });
}

// Finds a new input that has a masked topic under another prefix, such as that of a second source.
std::string find_unmasked_twin(const mask_list& listed, const component& now, std::string masked) {
    std::ranges::replace(masked, '?', '.');
    const auto rest = masked.substr(prefix_of(masked).size());
    if (rest.empty() || !was_read(listed, masked)) return {};
    for (const auto& input : now.from) {
        if (is_listed(listed.inputs, input)) continue;
        const auto twin = prefix_of(input) + rest;
        const auto covers_it = [&](const auto& former) { return base::glob_matches(former, twin); };
        if (!patterns_meet(input, twin) || std::ranges::any_of(listed.inputs, covers_it)) continue;
        if (const auto lost = find_lost_omission(now, {.former = masked, .now = twin}))
            return fmt::format(
                "the sink leaves out {} in {}, but would write it from {}, which the new `from` "
                "matches; change the mask or filter, or read that topic with another sink",
                *lost, masked, twin);
    }
    return {};
}

}  // namespace

std::string find_misnamed_exclusion(const component& sink) {
    for (const auto& each : list_of(sink, exclude_option)) {
        if (!misnames_topic(sink, each)) continue;
        return fmt::format(
            "\"{}\" in field.exclude.list matches no column, because an item is COLUMN or "
            "TOPIC:COLUMN with the whole name of the topic",
            each);
    }
    return {};
}

mask_list list_masks(const component& of) {
    mask_list out;
    for (const auto& each : mask_states(of)) {
        (each.cause.empty() ? out.reached : out.missed).push_back(each.checksum);
        if (!each.unused.empty()) out.unused.push_back(each.checksum);
    }
    if (out == mask_list()) return out;
    for (const auto& each : all_hidden_fields(of))
        out.fields.push_back(listed_name(each));
    out.inputs = of.from;
    return out;
}

std::string check_masks(const mask_list& listed, const component& now) {
    // A new input may have the data of the topic that it replaces.
    const bool has_new_input =
        !listed.inputs.empty() &&
        !std::ranges::all_of(now.from, [&](const auto& each) { return was_read(listed, each); });
    const auto reached = list_masks(now).reached;
    const bool has_lost_mask = !std::ranges::all_of(
        listed.reached, [&](const auto& each) { return is_listed(reached, each); });
    for (const auto& each : mask_states(now)) {
        const bool was_reached = is_listed(listed.reached, each.checksum);
        const bool is_new_miss =
            was_reached || !(each.is_uncertain || is_listed(listed.missed, each.checksum));
        auto cause = is_new_miss ? each.cause : "";
        if (cause.empty() && has_new_input && was_reached &&
            !is_listed(listed.unused, each.checksum))
            cause = each.unused;
        // A new mask that matches no topic probably has a typo if it replaces another one.
        if (cause.empty() && has_lost_mask && !was_reached && !has_new_input) cause = each.unused;
        if (cause.empty()) continue;
        return cause +
               ", so data that should be left out would be written; change the mask or filter, or "
               "remove it";
    }
    for (const auto& mask : masks_of(now)) {
        if (mask.follows_router || !is_listed(listed.reached, checksum_of(mask.identity))) continue;
        for (const auto& each : mask.patterns) {
            if (auto why = find_unmasked_twin(listed, now, each); !why.empty()) return why;
        }
    }
    if (auto why = find_swapped_side(listed, now); !why.empty()) return why;
    return find_typo(listed, now);
}

}  // namespace weir::connect::pipeline
