#include "connect/configs/step_keys.hpp"

#include <algorithm>
#include <utility>

#include "connect/pipeline/connect_keys.hpp"

namespace weir::connect::configs {
namespace {

bool has_step_option(const data::step_description& step, std::string_view name) {
    for (const auto& each : step.options) {
        if (each.name == name) return true;
    }
    return matches_any(step.is_predicate ? "type" : "type|predicate|negate", name);
}

class step_translator {
  public:
    explicit step_translator(table_draft& draft) : draft_(draft) {}

    void translate() {
        predicates_ = aliases("predicates");
        config::document_value steps{.kind = config::value_kind::list, .place = "transforms"};
        for (const auto& alias : aliases("transforms")) {
            const auto name = "transforms." + alias;
            step_ = "smt[" + std::to_string(steps.items.size()) + "]";
            accepted_.entries.clear();
            const bool has_type = accept_keys(name);
            if (!accept_predicate(name + ".predicate") || !has_type) continue;
            const bool is_filter = matches_any("Filter|*.Filter", draft_.take(name + ".type"));
            if (is_filter && draft_.take(name + ".predicate").empty())
                draft_.warn(name + ".predicate", "is not set, so this Filter drops every record");
            draft_.note_origin({name, step_});
            steps.items.push_back(pipeline::step_of(config::flattened(accepted_), name));
            steps.items.back().place = name + ".type";
        }
        if (!steps.items.empty()) draft_.put({"transforms", "smt"}, std::move(steps));
    }

  private:
    // Connect applies an alias once, however often it is listed.
    std::vector<std::string> aliases(std::string_view key) {
        const auto listed = pipeline::connect_list(draft_.take(key));
        std::vector<std::string> out;
        if (listed.size() > aliases_max) {
            draft_.error(key, "must list at most 100 names");
            return out;
        }
        for (const auto& each : listed) {
            if (std::ranges::count(out, each) == 0) out.push_back(each);
        }
        return out;
    }

    bool check_type(const std::string& key, std::string_view type) {
        if (type.empty()) {
            draft_.report_missing(key);
        } else if (const auto instead = pipeline::instead_of_transform(type); !instead.empty()) {
            draft_.error(key, not_supported, instead);
        } else {
            return true;
        }
        return false;
    }

    // Takes the keys below `name`, which is "transforms.A" or "predicates.A".
    bool accept_keys(const std::string& name) {
        const auto prefix = name + ".";
        const auto type = draft_.take(prefix + "type");
        const auto* step = find_step(type, draft_.context().options);
        for (auto& key : draft_.keys()) {
            if (key.name.starts_with(prefix)) accept_key(key, prefix, step);
        }
        return check_type(prefix + "type", type);
    }

    void accept_key(given_key& key, const std::string& prefix, const data::step_description* step) {
        const bool was_used = std::exchange(key.is_used, true);  // steps may share a predicate
        const auto option = key.name.substr(prefix.size());
        if (key.value.empty() && matches_any("predicate|negate", option)) return;
        // Ignoring a misspelt option of these would expose fields or drop all records. The
        // pipeline's reader rejects it instead.
        const bool is_strict =
            step == nullptr || matches_any("*.ReplaceField$*|*.Filter", step->class_name);
        if (option == "plugin.version" || (!is_strict && !has_step_option(*step, option)))
            return was_used ? void()
                            : draft_.warn(key.name, no_effect, "the class has no such option");
        auto& entry = accepted_.entries.emplace_back();
        entry.key.append(prefix).append(option);
        entry.place = key.name;
        entry.value = text_value(key.name, key.value);
    }

    bool accept_predicate(const std::string& key) {
        const auto alias = draft_.take(key);
        if (alias.empty()) return true;
        if (std::ranges::count(predicates_, alias) == 0) {
            draft_.error(key, "names a predicate that the key predicates does not list");
            return false;
        }
        const auto name = std::string("predicates.").append(alias);
        if (!accept_keys(name)) return false;
        // The reader names a predicate's options as if they were the step's.
        draft_.note_origin({name + ".type", step_ + ".predicate"});
        for (const auto* option : {".pattern", ".name"})
            draft_.note_origin({name + option, step_ + option});
        return true;
    }

    table_draft& draft_;
    std::vector<std::string> predicates_;
    std::string step_;                 // the current step, as the reader names it
    config::document_value accepted_;  // its keys and those of its predicate
};

}  // namespace

void translate_steps(table_draft& draft) {
    step_translator(draft).translate();
}

const data::step_description* find_step(std::string_view type,
                                        const pipeline::reading_options& options) {
    if (options.steps == nullptr) return nullptr;
    for (const auto& each : options.steps()) {
        if (names_class(type, each.class_name)) return &each;
    }
    return nullptr;
}

}  // namespace weir::connect::configs
