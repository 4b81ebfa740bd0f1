#include "connectors/file/source/batch.hpp"

#include <algorithm>
#include <limits>

#include "base/json/value.hpp"
#include "base/pages/discard.hpp"
#include "base/text/utf8.hpp"

namespace weir::connectors::file {
namespace {

using sdk::integer_value;
using sdk::string_value;

constexpr std::string_view stream_field = "stream";
// Brokers refuse records from the future: their clock and a log's may differ by so much.
constexpr std::int64_t ahead_ms_max = 600'000;
constexpr std::size_t count_min = 32;

weir_too_large policy_of(long_line what) {
    return what == long_line::cut    ? WEIR_TOO_LARGE_CUT
           : what == long_line::skip ? WEIR_TOO_LARGE_SKIP
                                     : WEIR_TOO_LARGE_BAD;
}

std::vector<std::string> own_names(const settings_of_source& settings) {
    std::vector<std::string> out;
    if (settings.with_path) out.emplace_back("path");
    if (settings.with_host) out.emplace_back("host");
    if (settings.with_offset) out.emplace_back("offset");
    return out;
}

}  // namespace

batch::batch(const settings_of_source& settings, const std::string& host)
    // A whole line of the greatest length, its end and the bytes before it always fit.
    : buffer_bytes_(std::max(bytes_max, 2 * settings.line_bytes_max + 1024 * 1024)),
      buffer_(std::make_unique_for_overwrite<char[]>(buffer_bytes_)),
      line_bytes_max_(settings.line_bytes_max),
      too_large_(policy_of(settings.long_lines)),
      line_schema_(settings.has_line_schema ? &text_schema_ : nullptr),
      place_(settings.place),
      with_path_(settings.with_path),
      with_host_(settings.with_host),
      with_offset_(settings.with_offset),
      needs_schema_(settings.needs_schema),
      host_(host) {
    const auto names = own_names(settings);
    if (place_ == field_place::none) return;
    if (settings.formats.json) json_.emplace(names, settings.time_keys);
    per_record_ = names.size() + 2;
    if (place_ != field_place::value) return;
    make_schema(settings, false);
    make_schema(settings, true);
}

[[gnu::cold]] bool batch::grow() {
    if (is_full()) return false;
    const auto count = std::clamp<std::size_t>(2 * records_.size(), count_min, count_max_);
    records_.resize(count, sdk::make_record(text_of({})));
    // Records point into these two, so they must never move.
    if (place_ == field_place::value) {
        values_.reserve(records_max * per_record_);
        values_.resize(count * per_record_);
    } else if (place_ == field_place::headers) {
        headers_.reserve(records_max * per_record_);
        headers_.resize(count * per_record_);
    }
    return true;
}

[[gnu::cold]] void batch::release_memory() {
    records_ = std::vector<weir_record>();
    values_.clear();
    headers_.clear();
    base::discard_pages(buffer_.get(), buffer_bytes_);
    base::discard_pages(values_.data(), values_.capacity() * sizeof(weir_value));
    base::discard_pages(headers_.data(), headers_.capacity() * sizeof(weir_header));
    texts_.clear(0);
    peak_limit_ = 0;
}

void batch::limit_bytes(std::size_t bytes) {
    const auto record_bytes = sizeof(weir_record) + per_record_ * sizeof(weir_value);
    // The host needs as much again for each record.
    count_max_ = std::clamp(bytes / (2 * record_bytes), count_min, records_max);
    bytes_limit_ = std::min(bytes, buffer_bytes_);
    peak_limit_ = std::max(peak_limit_, bytes_limit_);
    // The limit varies a little all the time.
    if (bytes_limit_ < peak_limit_ / 3 * 2) release_memory();
    if (records_.size() > count_max_) records_.resize(count_max_);
}

void batch::make_schema(const settings_of_source& settings, bool with_stream) {
    number_schema_ = sdk::plain_schema(WEIR_INT64);
    auto& [fields, made] = schemas_[with_stream ? 1 : 0];
    fields.push_back({sdk::text("message"), &text_schema_});
    if (settings.with_path) fields.push_back({sdk::text("path"), &text_schema_});
    if (settings.with_host) fields.push_back({sdk::text("host"), &text_schema_});
    if (settings.with_offset) fields.push_back({sdk::text("offset"), &number_schema_});
    if (with_stream) fields.push_back({sdk::text(stream_field), &text_schema_});
    made = sdk::struct_schema(fields, with_stream ? "weir.file.ContainerLine" : "weir.file.Line");
}

weir_value batch::text_of(std::string_view line, const weir_schema* with) const {
    auto out = string_value(line, with != nullptr ? with : line_schema_);
    out.too_large = static_cast<std::uint8_t>(too_large_);
    return out;
}

void batch::clear(std::int64_t now_ms) {
    for (const auto each : bad_) {
        records_[each].error = {};
        records_[each].value = text_of({});
    }
    bad_.clear();
    reasons_.clear();
    files_.clear();
    texts_.clear();
    used_ = 0;
    count_ = 0;
    now_ms_ = now_ms;
    oldest_ms_ = std::numeric_limits<std::int64_t>::max();
}

void batch::begin_file(const std::string& path) {
    if (!files_.empty() && files_.back().path == path) return;
    files_.push_back({.path = path, .fields = json_ ? fields_of(path) : std::string()});
}

// What all lines of a file have, as it stands between the braces.
std::string batch::fields_of(const std::string& path) const {
    auto fields = base::json::value::object();
    if (with_path_) fields.set("path", path);
    if (with_host_) fields.set("host", host_);
    const auto made = fields.dump({.escapes = base::json::escape_style::numeric});
    return made.substr(1, made.size() - 2);
}

bool batch::add_with_fields(std::string_view line, std::uint64_t offset, const line_origin& from) {
    auto& into = records_[count_];
    const auto at = static_cast<std::int64_t>(offset);
    const bool is_object = json_ && json_->read(line);
    auto time = from.time_ms;
    if (time < 0 && is_object) time = json_->time_ms().value_or(-1);
    into.timestamp_ms = time < 0 || time > now_ms_ + ahead_ms_max ? -1 : time;
    if (into.timestamp_ms >= 0) oldest_ms_ = std::min(oldest_ms_, into.timestamp_ms);
    if (place_ == field_place::headers) {
        into.value = text_of(line);
        add_headers(into, at, from);
    } else {
        into.value =
            is_object && !needs_schema_ ? json_of(offset, from) : struct_of(line, at, from);
    }
    ++count_;
    return true;
}

weir_value batch::struct_of(std::string_view line, std::int64_t offset, const line_origin& from) {
    const bool with_stream = !from.stream.empty();
    auto* value = values_.data() + count_ * per_record_;
    const std::span<const weir_value> all(value, per_record_ - (with_stream ? 0 : 1));
    *value++ = text_of(line, &text_schema_);
    if (with_path_) *value++ = string_value(files_.back().path, &text_schema_);
    if (with_host_) *value++ = string_value(host_, &text_schema_);
    if (with_offset_) *value++ = integer_value(WEIR_INT64, offset, &number_schema_);
    if (with_stream) *value++ = string_value(from.stream, &text_schema_);
    return sdk::struct_value(all, &schemas_[with_stream ? 1 : 0].of);
}

// The members of the line, then the fields.
weir_value batch::json_of(std::uint64_t offset, const line_origin& from) {
    scratch_ = "{";
    const auto separate = [this] {
        if (scratch_.size() > 1) scratch_ += ',';
    };
    json_->append(scratch_, from.stream.empty() ? std::string_view() : stream_field);
    if (!files_.back().fields.empty()) {
        separate();
        scratch_ += files_.back().fields;
    }
    if (with_offset_) {
        separate();
        scratch_ += "\"offset\":";
        scratch_ += std::to_string(offset);
    }
    if (!from.stream.empty()) {
        separate();
        scratch_.append("\"stream\":\"").append(from.stream).append("\"");
    }
    scratch_ += '}';
    if (!base::is_utf8(scratch_)) scratch_ = base::to_valid_utf8(scratch_);
    auto out = sdk::text_value(WEIR_JSON, texts_.copy(scratch_));
    out.too_large = static_cast<std::uint8_t>(too_large_);
    return out;
}

void batch::add_headers(weir_record& into, std::int64_t offset, const line_origin& from) {
    auto* header = headers_.data() + count_ * per_record_;
    into.headers = header;
    if (with_path_) *header++ = {sdk::text("path"), string_value(files_.back().path)};
    if (with_host_) *header++ = {sdk::text("host"), string_value(host_)};
    if (with_offset_) *header++ = {sdk::text("offset"), integer_value(WEIR_INT64, offset)};
    if (!from.stream.empty()) *header++ = {sdk::text(stream_field), string_value(from.stream)};
    into.header_count = static_cast<std::uint32_t>(header - into.headers);
}

bool batch::add_bad(std::string_view line, std::uint64_t offset) {
    if (count_ == records_.size() && !grow()) return false;
    reasons_.push_back(
        "line longer than " + std::to_string(line_bytes_max_) +
        " bytes (max_line_bytes, record_bytes_max, the topic's max.message.bytes): " +
        files_.back().path + ", offset " + std::to_string(offset));
    auto& into = records_[count_];
    into.timestamp_ms = -1;
    if (place_ == field_place::headers) into.header_count = 0;
    into.value = sdk::text_value(WEIR_BYTES, line);
    into.error = sdk::text(reasons_.back());
    bad_.push_back(count_);
    ++count_;
    return true;
}

}  // namespace weir::connectors::file
