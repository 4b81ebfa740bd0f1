// cut_timeline: the past cuts of one source or transform, each with the ends of all its partitions.
// It unpacks the records of __weir-history only when they are needed. Pure.
#pragma once

#include <functional>
#include <memory>

#include "connect/worker/core/history_format.hpp"

namespace weir::cli::verbs {

namespace cuts = connect::worker::core;

struct past_cut {
    std::size_t record = 0;
    std::size_t index = 0;  // among the cuts from that record up to the next
    std::int64_t offset = 0;
    cuts::cut content = {};
    std::shared_ptr<const cuts::history_head> head = {};  // of the record

    std::uint32_t id_of(std::string_view topic) const;
};

class cut_timeline {
  public:
    struct packed_record {
        std::string value;
        std::string header;
    };
    // Both in the order of their topic, and before any other call.
    void add_record(packed_record record) { records_.push_back(std::move(record)); }
    void add_recent(cuts::placed_cut cut) { recent_.push_back(std::move(cut)); }
    // The cuts keep only the ends of these topics.
    void restrict_to(cuts::topic_list topics);

    // An empty one if the record is damaged.
    std::shared_ptr<const cuts::history_head> head(std::size_t record);
    bool is_damaged() const { return is_damaged_; }
    // The writer's last cut in weir-cuts; null if it has none.
    const cuts::placed_cut* newest() const { return recent_.empty() ? nullptr : &recent_.back(); }
    // Whether weir-cuts still has it, and so all later ones.
    bool is_recent(const past_cut& cut) const;

    // The last cut for which `is_early` holds. It must hold for all cuts before that one too.
    std::optional<past_cut> last(const std::function<bool(const past_cut&)>& is_early);
    std::optional<past_cut> next(const past_cut& after);
    std::optional<past_cut> previous(const past_cut& before);

  private:
    past_cut first_of(std::size_t record);
    const std::vector<past_cut>& cuts_of(std::size_t record);

    std::vector<packed_record> records_;
    std::vector<cuts::placed_cut> recent_;
    cuts::topic_list topics_;
    std::map<std::size_t, std::shared_ptr<const cuts::history_head>> heads_;
    std::map<std::size_t, std::vector<past_cut>> unpacked_;
    bool is_damaged_ = false;
};

}  // namespace weir::cli::verbs
