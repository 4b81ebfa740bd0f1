#include "connectors/postgres/verify/quiet_source.hpp"

namespace weir::connectors::postgres::verify {

std::unexpected<database_error> still_changes(const std::string& what) {
    return std::unexpected(database_error{.text = "the source still changes: " + what +
                                                  "; stop its writers, and run this again"});
}

database_result<void> quiet_source::begin() {
    if (auto waited = sink_.wait({}); !waited) return waited;
    auto offsets = sink_.read_offsets();
    if (!offsets) return std::unexpected(offsets.error());
    offsets_ = std::move(*offsets);
    return {};
}

database_result<void> quiet_source::refuse_records() {
    const auto has_records = sink_.has_records_after(offsets_);
    if (!has_records) return std::unexpected(has_records.error());
    if (sink_.is_stopped())
        return std::unexpected(database_error{.text = "source " +
                                                      servers_.source_options.component +
                                                      " is not running; start it first"});
    if (*has_records)
        return still_changes(
            "the sink's topics have new records, from a writer, or because the source reads a "
            "table again, as after DDL");
    return {};
}

std::unexpected<database_error> quiet_source::refuse_views() const {
    return std::unexpected(database_error{.text = "the sink copies only views of source " +
                                                  servers_.source_options.component +
                                                  ", and none of its tables"});
}

}  // namespace weir::connectors::postgres::verify
