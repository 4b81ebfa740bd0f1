#include "connectors/postgres/sink/keyless_loads.hpp"

namespace weir::connectors::postgres {

bool keyless_loads::add(const keyless_row& row) {
    using enum origin;
    const auto kind = row.marker == "incremental" ? back_fill : snapshot;
    // Rows without a known writer are from an earlier release, which may have begun this load.
    const bool is_first =
        !row.follows_rows || (!writers_.empty() && !writers_.contains(row.writer));
    auto& known = writers_.try_emplace(row.writer, row.marker.empty() ? other : kind).first->second;
    if (row.marker.empty()) {
        // A later chunk may read the row of this change again.
        if (known == back_fill) known = other;
        return false;
    }
    if (row.has_key) {
        known = is_first ? snapshot : reload;
        return false;
    }
    if (is_first) known = kind;
    if (known == reload) return true;
    const bool repeats = known != kind || row.begins_load || row.marker.starts_with("first");
    if (row.marker.starts_with("last")) known = other;
    // In a topic with several partitions, a row marked "true" may arrive after the last one.
    return !is_first && repeats && (row.marker != "true" || row.begins_load);
}

std::optional<keyless_loads::origin> keyless_loads::origin_of(const std::string& writer) const {
    const auto found = writers_.find(writer);
    return found == writers_.end() ? std::nullopt : std::optional(found->second);
}

keyless_loads keyless_loads::from_json(const base::json::value& from) {
    keyless_loads out;
    for (const auto& [writer, load] : from.members()) {
        if (load.string().size() == 1)
            out.writers_[writer] = static_cast<origin>(load.string().front());
    }
    return out;
}

base::json::value keyless_loads::json() const {
    auto out = base::json::value::object();
    for (const auto& [writer, load] : writers_)
        out.set(writer, std::string(1, static_cast<char>(load)));
    return out;
}

}  // namespace weir::connectors::postgres
