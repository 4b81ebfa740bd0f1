// loki: request bodies for Grafana Loki's /loki/api/v1/push: {"streams": [{"stream": {"job":
// "weir"}, "values": [["<nanoseconds>", "<line>"], ...]}]}. Lines with the same labels are a
// stream. Pure; time is passed in.
//
// - Loki keeps one of several lines with equal labels, time and text. The nanoseconds within the
//   millisecond therefore come from the record's offset, and are the same for a redelivery.
// - Loki rejects a line that is an hour older than the newest of its stream. Such a line gets the
//   label `late` with its hour; a stream that spans only one hour has no such lines.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "connectors/http/record_origins.hpp"
#include "connectors/http/record_template.hpp"

namespace weir::connectors::http {

struct loki_label {
    std::string name;
    record_template value;
    bool is_limited = false;  // left out of new streams beyond streams_max
};

struct loki_shape {
    std::vector<loki_label> labels;
    bool names_origin = false;   // adds the labels `origin` and `filename`
    bool predicts_late = false;  // else a line is late only after Loki has rejected it
    std::size_t streams_max = 1000;
};

// "[a-zA-Z_:][a-zA-Z0-9_:]*", as in Prometheus.
bool is_label_name(std::string_view text);

// The size of ["1700000000000000000","..."] and its comma.
std::size_t entry_bytes(const weir_record& of);

class loki_streams {
  public:
    // Both must outlive this object.
    loki_streams(const loki_shape& shape, const record_origins& origins)
        : shape_(shape), origins_(origins) {}

    // Starts a put(). The functions below take the numbers of its records.
    void begin(std::span<const weir_record> records, std::int64_t now_unix_ms);
    // Assigns the record to a stream, and returns the stream's number, which is not 0.
    std::uint64_t assign(std::uint32_t number);

    // Replaces `into` with a body of the first records that fit into bytes_max, at least one, and
    // returns how many. The entries of a stream are sorted by time.
    std::size_t build(std::span<const std::uint32_t> numbers, std::size_t bytes_max,
                      std::string& into);
    void accepted(std::span<const std::uint32_t> numbers);
    // Loki rejected the line as too far behind. Returns whether it will be sent with other labels.
    bool mark_late(std::uint32_t number);

    // Whether a line lost labels because of streams_max within the last minute.
    bool is_overflowing() const { return now_ms_ < overflows_until_ms_; }

  private:
    struct stream_state {
        std::uint64_t number = 0;
        std::int64_t late_until_ms = -1;  // lines up to this time are late
        std::int64_t used_ms = 0;
    };
    // By labels: {"job":"weir" without the closing brace.
    using stream_map = std::unordered_map<std::string, stream_state>;
    struct line {
        stream_map::value_type* stream = nullptr;
        std::int64_t time_ms = 0;
        bool was_late = false;  // when it was last sent
    };

    // Writes labels_. Returns whether the record has a limited label.
    bool write_labels(const weir_record& record, bool overflows);
    void add_label(std::string_view name, std::string_view value);
    std::int64_t time_ns_of(std::uint32_t number) const;

    const loki_shape& shape_;
    const record_origins& origins_;
    stream_map streams_;
    std::uint64_t stream_count_ = 0;
    std::int64_t overflows_until_ms_ = 0;

    std::span<const weir_record> records_;
    std::vector<line> lines_;  // by record
    std::int64_t now_ms_ = 0;
    std::string labels_;
    std::string value_;
};

}  // namespace weir::connectors::http
