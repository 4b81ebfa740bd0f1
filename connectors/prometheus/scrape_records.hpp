// scrape_records: a scrape as records, one a sample or one a family. Pure; what is made lives as
// long as this object and until clear().
//
// A family that is larger than a record may be is several records, each with a part of its samples.
// A sample that alone is too large is left out. Help texts are cut to help_bytes_max.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "connect/sdk/source.hpp"
#include "connect/sdk/values.hpp"
#include "connectors/prometheus/exposition.hpp"

namespace weir::connectors::prometheus {

struct scrape_origin {
    std::string_view target;    // the URL, without what is secret
    std::string_view instance;  // host:port
    std::int64_t time_ms = 0;   // when it began: of samples without a timestamp
};

inline constexpr std::size_t help_bytes_max = 16 * 1024;

// How NaN and the infinities are written. JSON has no numbers for them, and an index rejects a
// string in a field of numbers.
enum class non_finite_style : std::uint8_t {
    null,    // `value` is null, and the field `non_finite` names it
    number,  // in `value`; there is no such field
};

class scrape_records {
  public:
    scrape_records(bool by_family, std::size_t record_bytes_max,
                   non_finite_style non_finite = non_finite_style::null);
    scrape_records(const scrape_records&) = delete;
    scrape_records& operator=(const scrape_records&) = delete;

    // Returns how many samples were left out. The exposition and the origin's texts must live until
    // clear().
    std::size_t add(const exposition& of, const scrape_origin& from);
    // The sample `up`: 1 when the scrape worked, else 0.
    void add_up(bool is_up, const scrape_origin& from);
    std::span<const weir_record> records() const { return records_; }
    void clear();

  private:
    std::size_t bytes_around(const family& in, const scrape_origin& from) const;
    weir_value labels_of(const exposition& of, const sample& each);
    void add_family(const exposition& of, const scrape_origin& from, std::uint32_t family,
                    std::span<const sample> samples);
    void add_sample(const exposition& of, const scrape_origin& from, const family& in,
                    const sample& each);
    void add_record(std::string_view name, std::int64_t time_ms,
                    std::span<const weir_value> fields);
    std::span<weir_value> sample_fields(const exposition& of, const sample& each,
                                        std::size_t count);
    weir_value timestamp(std::int64_t time_ms) const;
    weir_value optional_text(std::string_view text, bool is_there) const;

    bool by_family_;
    bool has_non_finite_field_;
    std::size_t record_bytes_max_;
    // Schemas name each other by address.
    weir_schema text_ = {};
    weir_schema optional_text_ = {};
    weir_schema number_ = {};
    weir_schema time_ = {};
    weir_schema labels_ = {};
    std::vector<weir_field> point_fields_;
    weir_schema point_ = {};
    weir_schema points_ = {};
    std::vector<weir_field> fields_;
    weir_schema record_ = {};

    std::deque<std::vector<weir_value>> values_;
    std::vector<weir_record> records_;
};

}  // namespace weir::connectors::prometheus
