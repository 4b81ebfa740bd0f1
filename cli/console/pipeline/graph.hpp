// graph: the topics that each component reads and writes, from its tasks' figures and its
// definition. Pure.
#pragma once

#include <map>

#include "cli/client/topic_rights.hpp"
#include "cli/console/pipeline/reading.hpp"

namespace weir::cli::console {

class pipeline_graph {
  public:
    // The components must outlive the graph.
    explicit pipeline_graph(component_readings components);

    // Removes the topics that the user may not describe.
    void restrict_to(const cli::topic_rights& rights);
    // In a large graph, merges the topics that have the same writers and readers.
    void bundle();
    // Sets `topics`, `edges` and `hidden_topics`.
    void write(json& into) const;
    // The number of edges before any were merged or removed.
    std::size_t size() const { return size_; }

  private:
    enum class edge_kind : std::uint8_t { reads, writes, dead_letters, late };
    struct edge {
        const component_reading* component = nullptr;
        edge_kind kind = edge_kind::reads;
        double records = unknown_figure;
        double rate = unknown_figure;
        double lag = unknown_figure;
    };
    struct topic_node {
        bool is_absent() const;

        std::vector<edge> edges;
        std::size_t count = 1;
        std::size_t prefix_size = 0;
    };

    edge& link(const component_reading& component, edge_kind kind, const std::string& topic);
    void add_measured(const component_reading& component, edge_kind kind, const json& rows);
    void add_named(const component_reading& component);
    void add_pattern(const component_reading& component, edge_kind kind,
                     const std::string& pattern);
    void complete_sole_edges();
    std::string signature_of(const topic_node& topic) const;

    component_readings components_;
    std::map<std::string, topic_node> topics_;
    std::size_t size_ = 0;
    std::size_t hidden_count_ = 0;
};

}  // namespace weir::cli::console
