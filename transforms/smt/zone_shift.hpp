// zone_shift: converts one of Debezium's time values to a time zone. Pure, except that set_zone()
// reads the system's zone database.
#pragma once

#include "base/time/time_zone.hpp"
#include "transforms/smt/step.hpp"

namespace weir::transforms::smt {

class zone_shift {
  public:
    // "+05:30" or "Europe/Berlin"; false if there is no such zone.
    bool set_zone(const std::string& name);
    // False if the time is invalid or overflows. Other types, null and infinity stay unchanged.
    // A time without a date gets the zone's offset at `event_ms`.
    bool convert(data::value& cell, std::int64_t event_ms, data::arena& memory);

  private:
    std::int64_t offset_at(std::int64_t time_s) const;
    std::int64_t offset_of_local(std::int64_t local_s) const;
    bool convert_number(data::value& cell, std::int64_t units_per_s) const;
    bool convert_text(std::string_view text, bool has_date, std::int64_t event_ms);

    base::time_zone zone_;
    std::int64_t fixed_s_ = 0;
    std::string text_;  // the result of convert_text()
};

}  // namespace weir::transforms::smt
