// plan: what a change would do to each component. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/json/value.hpp"
#include "connect/pipeline/topic_users.hpp"

namespace weir::connect::changes {

enum class action : std::uint8_t { kept, added, restarted, rebuilt, reloaded, removed, refused };

// The first four are those of weir_effect.
enum class effect_kind : std::uint8_t { leftover, loss, load, refusal, unknown };

struct effect {
    effect_kind kind = effect_kind::leftover;
    std::string text;
    std::string remedy = {};
    bool misfits_columns = false;  // the refusal is due to the columns of the input

    std::string with_remedy() const { return remedy.empty() ? text : text + "; " + remedy; }
};

struct component_plan {
    std::string kind;  // "source", "transform" or "sink"
    std::string name;
    action outcome = action::kept;
    // An upper bound of the existing records that it reads, because offsets have gaps.
    std::optional<std::int64_t> records = {};
    std::vector<std::string> changes = {};  // "rate: 1 -> 2"
    std::vector<effect> effects = {};
    pipeline::former_output former = {};  // of a Postgres source, for the masks of its readers

    // A refusal or a load also changes the outcome.
    void add(effect found);
};

struct plan {
    std::vector<component_plan> components = {};
    // With errors, or with settings that need a restart, a reload changes nothing.
    std::vector<std::string> errors = {};
    std::vector<std::string> needs_restart = {};
    std::vector<std::string> warnings = {};
    std::vector<std::string> settings = {};  // other settings of the node that change
};

// Its member "result" is "unchanged", "changed" or "refused".
base::json::value to_json(const plan& from);

}  // namespace weir::connect::changes
