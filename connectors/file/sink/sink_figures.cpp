#include "connectors/file/sink/sink_figures.hpp"

namespace weir::connectors::file::sink {

void sink_figures::report(const sdk::host& host) const {
    host.gauge("weir_file_sink_files_open", "Files that are being written.",
               static_cast<double>(open_files));
    host.counter("weir_file_sink_files_finished_total",
                 "Files that were finished and renamed to their final name.",
                 static_cast<double>(finished_files));
    host.counter("weir_file_sink_written_bytes_total", "Bytes written to files.",
                 static_cast<double>(written_bytes));
    host.counter("weir_file_sink_records_skipped_total",
                 "Redelivered records that were skipped because a finished file contains them.",
                 static_cast<double>(skipped_records));
    host.counter("weir_file_sink_fields_left_out_total",
                 "Fields omitted from CSV rows because they have no column.",
                 static_cast<double>(omitted_fields));
    host.counter("weir_file_sink_unfit_values_total",
                 "Values that did not fit their Parquet column and were approximated.",
                 static_cast<double>(unfit_values));
}

}  // namespace weir::connectors::file::sink
