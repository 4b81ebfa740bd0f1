// state_fit: whether the operators of a new plan can continue with the state of the former one,
// after the types of one input have changed. Events then need not be read again. Pure.
#pragma once

#include <map>

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// From the labels of an enum to the order in which stored keys number them. A label that is added
// between others comes last there. Most enums have no entry.
using key_label_map = std::map<std::string, std::string>;

struct plan_change {
    const plan& before;
    const plan& now;
    std::size_t input;  // if it is a table, its rows are taken back before and added again after
};

// The labels for the new plan; nothing if the state does not fit.
std::optional<key_label_map> fit_state(const plan_change& change, key_label_map labels);

}  // namespace weir::transforms::views
