// mask_history: what the last accepted definition of each component has hidden and written. An edit
// is compared with it, and a refused edit leaves it unchanged. Pure.
//
// Stored as {"version": 1, "components": {"KIND.STATE_NAME": {MEMBER: [TEXT, ...], ...}}}, with the
// members of mask_list, `outputs` and `aliases`. The workers of a group also share the object of
// each component, so that a new worker knows it too.
#pragma once

#include <map>
#include <set>

#include "connect/pipeline/mask_reach.hpp"
#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::pipeline {

class mask_history {
  public:
    // Starts empty if `saved` is not what take_changed_text() returns.
    explicit mask_history(std::string_view saved);

    // Why `now` may not run among `all`; empty if it may, or if it has no former definition.
    // `shared` is the group's latest text_to_share() for it, which takes precedence.
    std::string check(const component_list& all, const component& now,
                      std::string_view shared = {}) const;
    // Like check(). An accepted definition replaces the former one.
    std::string admit(const component_list& all, const component& now,
                      std::string_view shared = {});
    // What replaces `shared` when `now` runs; empty if that stays.
    static std::string text_to_share(const component& now, std::string_view shared);
    // A later component with its name is a new one, unless it is a sink that hid fields.
    void note_removal(const component& former);
    // Admits all components, so that a worker also knows those that run elsewhere, and forgets the
    // removed ones. Without `is_complete`, some components may not have been loaded yet.
    void review(const component_list& all, bool is_complete);
    // The text to save, if anything has changed since the last call.
    std::optional<std::string> take_changed_text();

  private:
    struct entry {
        mask_list masks;
        std::vector<std::string> outputs;  // see named_outputs()
        std::vector<std::string> aliases;  // see list_aliases()
        bool is_untyped = false;           // a capture that writes no column types

        bool operator==(const entry&) const = default;
    };

    using entry_map = std::map<std::string, entry>;

    static entry entry_of(const component& of);
    bool outlives_removal(const entry_map::value_type& stored) const;
    const entry* find_former(const component_list& all, const component& now) const;
    std::optional<entry> former_of(const component_list& all, const component& now,
                                   std::string_view shared) const;
    static std::string compare(const component_list& all, const component& now,
                               const entry& former);
    void put(const component& of, entry what);

    entry_map entries_;
    std::set<std::string> removed_;  // keys; a writer that replaces one of them needs its entry
    bool has_changed_ = false;
};

}  // namespace weir::connect::pipeline
