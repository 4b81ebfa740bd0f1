// record_template: a text with the placeholders {topic}, {partition}, {key}, {offset} and
// {ts:%Y-%m-%d}, and the fields {value.a.b}, {key.a} and {header.a}. A field may have a default, as
// in {value.a:-none}. {{ and }} are braces. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/sdk/outcome.hpp"

namespace weir::connectors::http {

// How a record's values are written, and what a missing field without a default becomes.
enum class escape : std::uint8_t {
    url,     // percent-encoded; an error
    header,  // percent-encoded where a header requires it; empty
    index,   // as a legal index name; "unknown"
    label,   // fields are cut to label_bytes_max; empty
};

// Half of what Loki accepts by default, which leaves room for the rest of the label.
inline constexpr std::size_t label_bytes_max = 1024;

class record_template {
  public:
    // The error says which place is not known.
    static std::expected<record_template, std::string> compile(std::string_view text);
    // Without places.
    static record_template literal(std::string_view text);

    // Appends; for escape::index, `into` must be empty. The error says what the record lacks.
    std::expected<void, std::string> expand(const weir_record& of, escape how,
                                            std::string& into) const;

    // About how many bytes that will be.
    std::size_t bytes_about(const weir_record& of) const;

    // Whether the text is the same for all records; for all of a partition; for all of a key.
    bool is_constant() const { return parts_.empty() || (parts_.size() == 1 && !is_place(0)); }
    bool needs_key() const { return has(place::key) || has(place::key_field); }
    bool needs_record() const {
        return has(place::offset) || has(place::time) || needs_value() || has(place::header);
    }
    bool needs_value() const { return has(place::value_field); }
    bool has_fields() const { return needs_value() || has(place::key_field) || has(place::header); }
    // Whether each record may have its own text.
    bool names_record() const { return has_fields() || has(place::key) || has(place::offset); }
    // The first field without a default that the record lacks, as "{value.a}"; empty if none.
    std::string missing_field(const weir_record& of) const;
    // What stands before the first place.
    std::string_view head() const;

  private:
    enum class place : std::uint8_t {
        literal,
        topic,
        partition,
        key,
        offset,
        time,
        value_field,
        key_field,
        header
    };
    struct part {
        place what = place::literal;
        std::string text;  // the literal; of time: the format; of a field: "value.a"
        std::optional<std::string> otherwise = {};  // a field's default
    };

    bool is_place(std::size_t index) const { return parts_[index].what != place::literal; }
    bool has(place what) const;
    static std::optional<std::string_view> find(const part& field, const weir_record& of,
                                                std::string& scratch);
    static bool append_field(const part& field, const weir_record& of, escape how,
                             std::string& into);
    std::expected<void, std::string> add_place(std::string_view name);
    void add_literal(std::string_view text);

    std::vector<part> parts_;
};

// Dates as others write them, as {ts:...}: logs-%Y.%m.%d as Vector, logs-%{+yyyy.MM.dd} as Logstash
// and Filebeat.
std::string with_date_places(std::string_view text);

// Later times are written as this one, the end of the year 9999.
inline constexpr std::int64_t timestamp_ms_max = 253'402'300'799'999;

// The bytes of a key or value of the forms that a sink can wish for; empty for null.
inline std::string_view bytes_of(const weir_value& of) {
    const bool has_bytes = of.kind == WEIR_BYTES || of.kind == WEIR_STRING || of.kind == WEIR_JSON;
    return has_bytes ? std::string_view(of.of.data, of.count) : std::string_view();
}

}  // namespace weir::connectors::http
