// json: flat objects of texts, whole numbers and lists of texts, as positions have them. Pure.
// What is parsed comes from outside (people may edit it): other values are skipped, what is no JSON
// is refused.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connectors::postgres {

class json_object {
  public:
    // Nothing when `text` is no JSON object.
    static std::optional<json_object> parse(std::string_view text);

    // What is missing or of another kind is nothing.
    std::optional<std::string> text(std::string_view key) const;
    std::optional<std::int64_t> number(std::string_view key) const;
    std::optional<std::vector<std::string>> list(std::string_view key) const;

  private:
    struct member {
        enum class kind : std::uint8_t { word, text, list } is = kind::word;
        std::string value;
        std::vector<std::string> items;
    };
    std::map<std::string, member, std::less<>> members_;
};

// Writes one, member by member.
class json_writer {
  public:
    void put(std::string_view key, std::string_view text);
    void put(std::string_view key, std::int64_t number);
    void put(std::string_view key, const std::vector<std::string>& texts);
    std::string take();

  private:
    void put_key(std::string_view key);
    void put_text(std::string_view text);
    std::string out_ = "{";
};

}  // namespace weir::connectors::postgres
