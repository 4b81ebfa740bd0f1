// field_history: the names of the fields in the latest row of each table of one topic. It finds a
// hidden field that has probably been renamed: the next row lacks it, and has a new field. Pure.
// ../FORMAT.md specifies its stored form.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::worker::core {

class field_history {
  public:
    // Replaces the history if `stored` has a higher version.
    void merge(std::string_view stored);
    // Empty before the first row.
    const std::string& stored() const { return stored_; }
    void clear();

    struct row {
        std::span<const std::string_view> fields;
        std::uint32_t table = 0;  // tells apart the tables of a shared topic
    };
    struct rename {
        std::vector<std::string> lost;   // hidden fields
        std::vector<std::string> added;  // any of them may be the new name
    };
    // Whether the table's previous row had the field.
    bool is_known(std::string_view name, std::uint32_t table) const;
    // Whether they differ from those of the table's previous row since the last merge.
    bool has_other_fields(const row& next) const;
    std::optional<rename> find_rename(const row& next, std::span<const std::string> hidden) const;
    // A row that shows a rename is not added, so it is found again.
    std::optional<rename> add(const row& next, std::span<const std::string> hidden);

  private:
    struct table_fields {
        std::vector<std::uint32_t> hashes;      // those of hidden fields come first
        std::optional<std::uint32_t> checksum;  // of all names; not stored
    };

    void store();

    std::map<std::uint32_t, table_fields> tables_;
    std::int64_t version_ = 0;
    std::string stored_;
};

}  // namespace weir::connect::worker::core
