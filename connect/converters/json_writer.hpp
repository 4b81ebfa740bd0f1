// json_writer: values as JSON, as Kafka's JsonConverter with Jackson writes them: no white space,
// doubles as Java prints them, bytes in base64, maps whose keys are not strings as lists of pairs.
// Pure; one thread at a time; its buffer serves for the next value.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "connect/data/value.hpp"

namespace weir::connect::converters {

struct json_rules {
    bool numeric_decimals = false;  // decimal.format=NUMERIC; otherwise BASE64
    // Null becomes the field's default; none: only where a field must not be null.
    std::optional<bool> replace_null_with_default;
    // Structs' schemas live as long as the writer: the names of their fields are escaped once.
    bool keeps_names = false;
    // With numeric_decimals: Debezium's VariableScaleDecimal is a number too.
    bool numeric_variable_decimals = false;
};

class json_writer {
  public:
    explicit json_writer(json_rules rules = {}) : rules_(rules) {}

    // The values that are written from now to the next call stay as they are meanwhile: a struct
    // that comes again and again (where a row is from) is made a text once. With keeps_names.
    void start_batch() { ++batch_; }
    void clear() { size_ = 0; }
    // What was written since clear(); lives until the next one.
    std::string_view view() const { return {buffer_.get(), size_}; }

    // The error is a sentence. `with` may be null: a value without a schema.
    std::expected<void, std::string> write(const data::schema* with, const data::value& of);
    void write_string(std::string_view text);
    // As it is.
    void append(std::string_view text) {
        std::memcpy(room(text.size()), text.data(), text.size());
        size_ += text.size();
    }

  private:
    // Where so many more characters can be written.
    char* room(std::size_t size) {
        if (capacity_ - size_ < size) grow(size);
        return buffer_.get() + size_;
    }
    void grow(std::size_t size);
    // These say whether it went well: a result with room for a text would cost as much as a field.
    bool put(const data::schema* with, const data::value& of);
    bool fail(std::string_view why);
    void write_bytes(std::string_view bytes);
    void write_real(std::string_view text, bool finite);
    bool uses_default(const data::schema& with) const;
    bool write_null(const data::schema* with);
    bool write_decimal(const data::schema* with, const data::value& of);
    bool write_array(const data::schema* with, const data::value& of);
    bool write_map(const data::schema* with, const data::value& of);
    bool write_struct(const data::value& of);

    // Short texts are copied with this fixed size, which needs no call.
    static constexpr std::size_t block_bytes = 32;

    // What is kept of a field of a schema.
    struct known_field {
        std::array<char, block_bytes> name = {};  // {"name": or ,"name": if that fits
        std::size_t name_size = 0;
        std::string long_name;     // set if the name exceeds block_bytes
        bool writes_null = false;  // null is written as null, not as a default or an error
        // The last integer with its text. Times and transaction ids repeat.
        std::int64_t integer = 0;
        std::size_t digit_count = 1;
        std::array<char, block_bytes> digits = {'0'};
    };
    struct known_struct {
        std::vector<known_field> fields;
        std::size_t short_bytes_max = 0;  // room for all names and short values
        // The struct that was written last, of which batch; its text once it came twice.
        const data::value* last = nullptr;
        std::uint64_t batch = 0;
        std::string text;
        // The fields from such a repeated struct to the end, and their text. The events of a
        // snapshot differ only before them.
        std::vector<data::value> tail;
        std::string tail_text;
    };
    static char* write_short(const data::value& item, known_field& field, char* out);
    bool write_fields(const data::value& of, known_struct& as);
    bool write_known(const data::value& of, known_struct& as);
    known_struct& known(const data::schema& of);

    json_rules rules_;
    std::unordered_map<const data::schema*, known_struct> structs_;
    // The entries that a record uses, by a few bits of the schema's address.
    std::array<std::pair<const data::schema*, known_struct*>, 16> recent_ = {};
    std::uint64_t batch_ = 0;                // none was started
    const data::value* repeated_ = nullptr;  // the struct whose kept text was used last
    std::unique_ptr<char[]> buffer_;
    std::size_t capacity_ = 0;
    std::size_t size_ = 0;
    std::string error_;
};

}  // namespace weir::connect::converters
