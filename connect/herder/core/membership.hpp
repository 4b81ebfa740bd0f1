// membership: joins and leaves the group, publishes this member's file, and removes dead members.
// Pure.
//
// Every member can compute the group's next records, and the config topic serialises the writers.
// The leader writes at once. The others wait according to their rank, so they write only if the
// leader cannot.
#pragma once

#include "connect/herder/core/effects.hpp"
#include "connect/herder/core/liveness.hpp"

namespace weir::connect::herder::core {

class membership {
  public:
    membership(const group_image& image, const liveness& alive) : image_(image), alive_(alive) {}

    void leave();
    // The result of plan() may have changed.
    void invalidate() { is_plan_outdated_ = true; }
    // Sets `needs_write`, and reports changes of the members.
    void step(time_ms now, effects& out);

    records plan() const;
    bool may_run_tasks() const;
    bool is_leader() const;
    bool is_leaving() const { return is_leaving_; }
    bool has_left() const;
    bool is_rebalancing() const { return is_rebalancing_; }
    // Why this member runs nothing although it should; empty otherwise.
    std::string problem() const;

  private:
    bool is_displaced() const;
    bool is_drained() const;
    // Only this member can write these records.
    records plan_own() const;
    records plan_group() const;
    bool is_replaced(const std::string& id) const;
    void forget_absent(records& out) const;
    std::string verdicts() const;
    void report_changes(effects& out);

    const group_image& image_;
    const liveness& alive_;
    bool is_leaving_ = false;

    bool is_plan_outdated_ = true;
    std::string verdicts_;
    bool has_own_work_ = false;
    std::optional<time_ms> group_work_since_;
    position assigned_at_ = 0;
    bool is_rebalancing_ = false;

    std::string logged_members_;
    std::string logged_problem_;
};

}  // namespace weir::connect::herder::core
