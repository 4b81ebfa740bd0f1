#include "transforms/views/operators/first_event.hpp"

#include <map>

namespace weir::transforms::views {
namespace {

// It stores a key only once the whole event has succeeded, so a bad record hides no later one.
class first_event_operator final : public row_operator {
  public:
    using row_operator::row_operator;

    const datum* failed_input(std::size_t) const override {
        return is_failed(in_.doubt) ? &in_.doubt : in_.first_failed(compared_);
    }

    void push(std::int64_t, std::size_t) override {
        std::string key = prefix_;
        in_.append_key(node_.group, key);
        std::string order;
        in_.append_order(node_.rank.order, order);
        const auto own = added_.find(key);
        const auto first = own == added_.end() ? in_.store.get(key) : own->second;
        if (first) {
            in_.event.is_displaced |= order < *first;
            return;
        }
        added_.emplace(std::move(key), std::move(order));
        if (node_.rank.into != no_slot) in_.row[node_.rank.into] = sql::integer_datum(1);
        emit(1);
    }

    void probe() override { next_.to->probe(); }

    void end_event() override {
        for (const auto& [key, order] : added_) {
            if (!in_.event.error) in_.store.put(key, order);
        }
        added_.clear();
    }

  private:
    const slots compared_ = slots_read(node_);
    std::map<std::string, std::string> added_;
};

}  // namespace

operator_pointer make_first_event(const operator_setup& setup) {
    return std::make_unique<first_event_operator>(setup);
}

}  // namespace weir::transforms::views
