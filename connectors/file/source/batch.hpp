// batch: the records of one poll. They view one buffer, into which files are read; per line nothing
// is allocated, and of a record only what differs is written. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "connect/data/arena.hpp"
#include "connect/sdk/source.hpp"
#include "connect/sdk/values.hpp"
#include "connectors/file/source/json_line.hpp"
#include "connectors/file/source/options.hpp"

namespace weir::connectors::file {

// What a container runtime says of a line.
struct line_origin {
    std::string_view stream;  // empty: it is of no container
    std::int64_t time_ms = -1;
};

class batch {
  public:
    static constexpr std::size_t records_max = 20'000;
    static constexpr std::size_t bytes_max = 4 * 1024 * 1024;

    batch(const settings_of_source& settings, const std::string& host);
    batch(const batch&) = delete;
    batch& operator=(const batch&) = delete;

    // `now_ms`: the wall clock.
    void clear(std::int64_t now_ms);
    // Returns the memory that earlier batches have touched. The batch must be empty.
    void release_memory();
    // Makes the next batches about this small, for the host's memory budget. The batch must be
    // empty. A longer line or event still fits.
    void limit_bytes(std::size_t bytes);
    std::size_t bytes_limit() const { return bytes_limit_; }
    bool has_reached_limit() const { return used_ >= bytes_limit_; }
    bool is_full() const { return count_ == count_max_; }
    bool empty() const { return count_ == 0; }
    std::size_t count() const { return count_; }
    std::span<const weir_record> records() const { return {records_.data(), count_}; }
    // The earliest time that a log said.
    std::int64_t oldest_ms() const { return oldest_ms_; }

    // Where bytes may be read to; keep() says how many of them records view.
    char* room() { return buffer_.get() + used_; }
    std::size_t room_size() const { return buffer_bytes_ - used_; }
    void keep(std::size_t bytes) { used_ += bytes; }
    // A text that is not in the buffer.
    std::string_view keep(std::string_view text) { return texts_.copy(text); }
    bool has_fields() const { return place_ != field_place::none; }

    // The file of the lines that follow.
    void begin_file(const std::string& path);
    // False: it is full. `offset` is of the line in its file.
    bool add(std::string_view line, std::uint64_t offset, const line_origin& from = {}) {
        if (count_ == records_.size() && !grow()) return false;
        auto& into = records_[count_].value;
        if (place_ != field_place::none) return add_with_fields(line, offset, from);
        into.count = static_cast<std::uint32_t>(line.size());
        into.of.data = line.data();
        ++count_;
        return true;
    }
    // A line that is too long, of which `line` is the beginning, as a bad record.
    bool add_bad(std::string_view line, std::uint64_t offset);

  private:
    struct schema {
        std::vector<weir_field> fields;
        weir_schema of = {};
    };
    // False if the batch is full.
    bool grow();
    bool add_with_fields(std::string_view line, std::uint64_t offset, const line_origin& from);
    weir_value text_of(std::string_view line, const weir_schema* with = nullptr) const;
    weir_value struct_of(std::string_view line, std::int64_t offset, const line_origin& from);
    weir_value json_of(std::uint64_t offset, const line_origin& from);
    void add_headers(weir_record& into, std::int64_t offset, const line_origin& from);
    void make_schema(const settings_of_source& settings, bool with_stream);
    std::string fields_of(const std::string& path) const;

    std::size_t buffer_bytes_;
    std::unique_ptr<char[]> buffer_;  // not zeroed, so only the pages in use are resident
    std::size_t used_ = 0;
    connect::data::arena texts_;
    std::size_t count_ = 0;
    std::size_t count_max_ = records_max;
    std::size_t bytes_limit_ = SIZE_MAX;
    std::size_t peak_limit_ = 0;  // since release_memory()
    std::size_t line_bytes_max_;
    weir_too_large too_large_;
    const weir_schema* line_schema_;  // of a value that is only the line; may be null
    std::vector<weir_record> records_;

    field_place place_;
    bool with_path_;
    bool with_host_;
    bool with_offset_;
    bool needs_schema_;
    std::string host_;
    weir_schema text_schema_ = sdk::plain_schema(WEIR_STRING);
    weir_schema number_schema_ = {};
    std::array<schema, 2> schemas_;   // without and with the stream of a container
    std::vector<weir_value> values_;  // of structs
    std::vector<weir_header> headers_;
    std::size_t per_record_ = 0;
    std::optional<json_line> json_;
    std::string scratch_;
    std::int64_t now_ms_ = 0;
    std::int64_t oldest_ms_ = 0;

    struct named_file {
        std::string path;
        std::string fields;  // as members of JSON
    };
    std::deque<named_file> files_;  // of this batch
    std::deque<std::string> reasons_;
    std::vector<std::size_t> bad_;
};

}  // namespace weir::connectors::file
