// sink_figures: the metrics of a task of the file sink.
#pragma once

#include <cstdint>

#include "connect/sdk/host.hpp"

namespace weir::connectors::file::sink {

struct sink_figures {
    std::uint64_t open_files = 0;
    std::uint64_t finished_files = 0;
    std::uint64_t written_bytes = 0;
    std::uint64_t skipped_records = 0;
    std::uint64_t omitted_fields = 0;
    std::uint64_t unfit_values = 0;

    void report(const sdk::host& host) const;
};

}  // namespace weir::connectors::file::sink
