// field_history: the names of the fields that a sink has seen in one topic. It finds a hidden field
// that has probably been renamed: a row lacks it, and has a field that no earlier row had. Pure.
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
    // Takes the stored form, unless it has a later one.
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
    bool has_new_field(const row& next) const;
    // A row that shows a rename is not added, so it is found again.
    std::optional<rename> add(const row& next, std::span<const std::string> hidden);

  private:
    std::optional<rename> find_rename(const row& next, std::span<const std::string> hidden) const;
    void store();

    std::map<std::uint32_t, bool> fields_;   // by hash; true if the field is hidden
    std::optional<std::uint32_t> last_row_;  // a checksum of its names
    std::int64_t version_ = 0;
    std::string stored_;
};

}  // namespace weir::connect::worker::core
