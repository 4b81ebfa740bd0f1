#include "connect/converters/json_nulls.hpp"

#include <algorithm>

#include "connect/data/json_null.hpp"

namespace weir::connect::converters {
namespace {

bool is_json(const data::typed_column& of) {
    return of.type.is == data::encoding::json;
}

// The tree has no positions, but its nulls are in the order of the text.
class null_marker {
  public:
    explicit null_marker(const decoded_record& record)
        : record_(record), text_(*record.record->value) {}

    void visit(const data::value& parent) {
        const auto items = data::items(parent);
        const auto& columns = record_.schema->columns;
        const bool is_row = parent.count == columns.size() &&
                            (is_same(parent, record_.row) || is_same(parent, record_.before));
        for (std::size_t index = 0; index < items.size(); ++index) {
            const auto& each = items[index];
            if (each.kind == WEIR_MAP || each.kind == WEIR_ARRAY) visit(each);
            if (!data::is_null(each) || !take_null().starts_with(data::json_null_text)) continue;
            if (is_row && is_json(columns[index / 2]))
                const_cast<data::value&>(each) = data::make_json_null();
        }
    }

  private:
    static bool is_same(const data::value& object, const data::value* row) {
        return row != nullptr && row->of.items == object.of.items;
    }

    // Returns the text from the next null on. No other token has an n outside a string.
    std::string_view take_null() {
        for (bool is_in_string = false; at_ < text_.size(); ++at_) {
            if (text_[at_] == 'n' && !is_in_string) return text_.substr(at_++);
            if (text_[at_] == '"') is_in_string = !is_in_string;
            if (text_[at_] == '\\') ++at_;
        }
        return {};
    }

    const decoded_record& record_;
    std::string_view text_;
    std::size_t at_ = 0;
};

}  // namespace

void mark_json_nulls(const decoded_record& record, const data::value& tree) {
    // With a Connect schema, jsonb is a string.
    if (record.typed_value != nullptr || !record.schema->text.empty()) return;
    if (std::ranges::any_of(record.schema->columns, is_json) &&
        record.record->value->contains(data::json_null_text))
        null_marker(record).visit(tree);
}

}  // namespace weir::connect::converters
