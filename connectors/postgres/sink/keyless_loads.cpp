#include "connectors/postgres/sink/keyless_loads.hpp"

namespace weir::connectors::postgres {

bool keyless_loads::add(const keyless_row& row) {
    using enum first_load;
    // Rows without a known writer are from an earlier release.
    const bool is_known = writers_.empty() || writers_.contains(row.writer);
    auto& load = writers_.try_emplace(row.writer, ended).first->second;
    if (row.marker.empty()) return false;
    const auto kind = row.marker == "incremental" ? back_fill : snapshot;
    const bool is_first = !is_known || !row.follows_rows;
    const bool repeats = !is_first && (load != kind || row.marker.starts_with("first"));
    if (is_first) load = kind;
    if (row.marker.starts_with("last")) load = ended;
    // In a topic with several partitions, such a row may arrive after the last one of its snapshot.
    return repeats && row.marker != "true";
}

bool keyless_loads::end_back_fills() {
    bool has_ended = false;
    for (auto& [writer, load] : writers_) {
        if (load != first_load::back_fill) continue;
        load = first_load::ended;
        has_ended = true;
    }
    return has_ended;
}

keyless_loads keyless_loads::from_json(const base::json::value& from) {
    keyless_loads out;
    for (const auto& [writer, load] : from.members()) {
        if (load.string().size() == 1)
            out.writers_[writer] = static_cast<first_load>(load.string().front());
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
