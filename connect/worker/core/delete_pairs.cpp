#include "connect/worker/core/delete_pairs.hpp"

namespace weir::connect::worker::core {

delete_pairs::losses delete_pairs::add(const partition_name& name, const record& next) {
    const auto event = events_.extract(name);
    if (next.kind == record_kind::tombstone) return {.lacks_event = next.is_dropped && !event};
    if (next.kind == record_kind::delete_event) events_[name] = next;
    return {.lacks_tombstone = event && event.mapped().is_dropped};
}

bool delete_pairs::end_at(const partition_name& name, std::int64_t offset) {
    const auto event = events_.find(name);
    if (event == events_.end() || event->second.offset >= offset) return false;
    return add(name, {}).lacks_tombstone;
}

}  // namespace weir::connect::worker::core
