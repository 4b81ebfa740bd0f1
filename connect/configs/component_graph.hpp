// component_graph: all components that a node knows, those of its file and those created by REST,
// indexed by their topics, groups, slots and files. An operation takes time for the components that
// are related to its argument, not for all. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/topic_users.hpp"

namespace weir::connect::configs {

// The name of the resource that a component holds, such as a replication slot; empty if none.
std::string slot_name(const pipeline::component& of);

class component_graph {
  public:
    // Replaces the component of the same name.
    void put(std::shared_ptr<const pipeline::component> component);
    void erase(const std::string& name);

    // A copy for the worker, completed from the others: the sources that capture its input, the
    // files of sinks that it must skip, and the types header for SQL. Call it when tasks start.
    pipeline::component linked(pipeline::component component) const;

    // Adds the conflicts of `candidate` with the others. Their keys are its options, some
    // with "sink.NAME." before them.
    void check(const pipeline::component& candidate, pipeline::reading& into) const;

    // The others that matter to `component`, by name; for pipeline::surroundings_of().
    pipeline::pipeline related(const pipeline::component& component) const;
    // The name of another source that uses its replication slot; empty if there is none.
    std::string slot_sharer(const pipeline::component& source) const;
    struct source_topics {
        std::span<const std::string> abandoned;
        std::span<const std::string> written;
    };
    // The first of pipeline::stale_readers(); empty if there is none. Takes linear time.
    std::string stale_reader(const std::string& source, const source_topics& topics) const;
    struct source_topic {
        const std::string& source;
        const std::string& topic;
    };
    // Takes linear time.
    pipeline::topic_users users_of(source_topic wanted) const;
    // Takes linear time for each transform that leads to the sink.
    bool may_exclude(const pipeline::component& sink, const pipeline::input_field& field) const;
    bool may_change(const pipeline::component& sink, const pipeline::input_field& field) const;
    // These call their namesakes in `pipeline`, and take linear time.
    bool feeds_a_table(const std::string& transform) const;
    pipeline::topic_shape shape_of(const std::string& topic) const;
    std::string check_reader_masks(const pipeline::component& writer,
                                   const pipeline::former_output& former) const;
    // A line for each consumer group, slot or file that a connector created by REST shares with
    // another component. Takes linear time.
    std::vector<std::string> shared_resources() const;

  private:
    using component_map = std::map<std::string, std::shared_ptr<const pipeline::component>>;

    std::vector<const pipeline::component*> all() const;
    void remove(const std::string& name);
    void find_below(const std::string& prefix, component_map& into) const;
    void find_meeting(char role, const std::string& pattern, component_map& into) const;
    void find_downstream(const pipeline::component& component, component_map& into) const;
    void check_pair(const pipeline::component& candidate, const pipeline::component& other,
                    pipeline::reading& into) const;

    mutable std::mutex mutex_;
    component_map by_name_;
    // The key is a role, the text of a pattern before its first wildcard, a zero byte and the name.
    component_map index_;
};

}  // namespace weir::connect::configs
