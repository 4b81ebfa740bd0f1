#include "connect/converters/json_nulls.hpp"

#include <algorithm>
#include <functional>

#include "connect/data/json_null.hpp"

namespace weir::connect::converters {
namespace {

bool is_json(const data::typed_column& of) {
    return of.type.is == data::encoding::json;
}

bool is_same(const data::value& object, const data::value* other) {
    return other != nullptr && other->of.items == object.of.items;
}

// The tree has no positions, but its nulls are in the order of the text.
class null_marker {
  public:
    // Whether the member of the object with this index is a jsonb column.
    using column_test = std::function<bool(const data::value&, std::size_t)>;

    null_marker(std::string_view text, column_test is_jsonb)
        : text_(text), is_jsonb_(std::move(is_jsonb)) {}

    void visit(const data::value& parent) {
        const auto items = data::items(parent);
        for (std::size_t index = 0; index < items.size(); ++index) {
            const auto& each = items[index];
            if (each.kind == WEIR_MAP || each.kind == WEIR_ARRAY) visit(each);
            if (!data::is_null(each) || !take_null().starts_with(data::json_null_text)) continue;
            if (is_jsonb_(parent, index / 2))
                const_cast<data::value&>(each) = data::make_json_null();
        }
    }

  private:
    // Returns the text from the next null on. No other token has an n outside a string.
    std::string_view take_null() {
        for (bool is_in_string = false; at_ < text_.size(); ++at_) {
            if (text_[at_] == 'n' && !is_in_string) return text_.substr(at_++);
            if (text_[at_] == '"') is_in_string = !is_in_string;
            if (text_[at_] == '\\') ++at_;
        }
        return {};
    }

    std::string_view text_;
    column_test is_jsonb_;
    std::size_t at_ = 0;
};

}  // namespace

void mark_json_nulls(const decoded_record& record, const data::value& tree) {
    // With a Connect schema, jsonb is a string.
    if (record.typed_value != nullptr || !record.schema->text.empty()) return;
    const auto& columns = record.schema->columns;
    const auto text = *record.record->value;
    if (std::ranges::none_of(columns, is_json) || !text.contains(data::json_null_text)) return;
    null_marker(text, [&](const data::value& object, std::size_t index) {
        const bool is_row = is_same(object, record.row) || is_same(object, record.before);
        return is_row && object.count == columns.size() && is_json(columns[index]);
    }).visit(tree);
}

void mark_json_nulls_of_key(std::string_view text, const data::value& key) {
    if (key.kind != WEIR_MAP || !text.contains(data::json_null_text)) return;
    null_marker(text, [&](const data::value& object, std::size_t) {
        return is_same(object, &key);
    }).visit(key);
}

}  // namespace weir::connect::converters
