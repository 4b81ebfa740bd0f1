// placement: chooses the brokers for the replicas of new partitions. Pure.
//
// Leaders go round the unfenced brokers, alternating between racks. The other replicas of a
// partition go to racks that it does not use yet, and to fenced brokers only as a last resort.
// Their order shifts with each round, so that the partitions of a failed leader spread out.
#pragma once

#include <string>
#include <vector>

#include "broker/controller/core/metadata_image.hpp"

namespace weir::broker::controller {

class placement {
  public:
    explicit placement(const std::vector<const broker_image*>& usable);

    std::size_t broker_count() const { return unfenced_.size() + fenced_.size(); }
    bool has_leaders() const { return !unfenced_.empty(); }
    // The replicas of the partition that is `turn`th in the cluster. Needs a leader and `factor`
    // brokers.
    node_list place(std::size_t turn, std::size_t factor) const;

  private:
    std::vector<const broker_image*> unfenced_;
    std::vector<const broker_image*> fenced_;
};

}  // namespace weir::broker::controller
