// text_places: where each byte of a TOML string stands in its file, so that an error inside the
// string (in SQL) has a line and a column. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace weir::config {

struct file_place {
    std::string file;
    std::size_t line = 0;    // from 1; 0: unknown
    std::size_t column = 0;  // in characters, from 1

    // From and to "pipeline.toml:12:7".
    static file_place parse(const std::string& text);
    std::string text() const;
    auto operator<=>(const file_place&) const = default;
};

struct document_value;

class text_places {
  public:
    text_places() = default;
    // `value` is a string of the file whose content is `source`.
    text_places(const document_value& value, std::string_view source);

    // A byte that came out of ${...} stands where the ${ does.
    file_place at(std::size_t byte) const;

  private:
    file_place begin_;
    std::vector<std::pair<unsigned, unsigned>> places_;  // line and column, by byte
};

}  // namespace weir::config
