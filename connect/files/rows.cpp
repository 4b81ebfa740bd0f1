#include "connect/files/rows.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/csv.hpp"
#include "connect/sdk/outcome.hpp"

namespace weir::connect::files {
namespace {

constexpr std::size_t left_out_names_max = 20;
// Records whose names never repeat must not widen the files without end.
constexpr std::size_t carried_columns_max = 1000;

bool is_blank_text(const weir_value& value) {
    const bool text =
        value.kind == WEIR_BYTES || value.kind == WEIR_STRING || value.kind == WEIR_JSON;
    return text && base::trim({value.of.data, value.count}).empty();
}

std::vector<std::string> first_row(std::string_view text, const row_options& options) {
    std::vector<std::string> cells(1);
    bool is_quoted = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char each = text[at];
        if (!is_quoted && (each == '\r' || each == '\n')) break;
        if (each == '"') {
            if (!is_quoted && at > 0 && text[at - 1] == '"') cells.back() += each;
            is_quoted = !is_quoted;
        } else if (each == options.separator && !is_quoted) {
            cells.emplace_back();
        } else {
            cells.back() += each;
        }
    }
    return cells;
}

// A file that the user has begun may have a title or comments above its header. The header is the
// first line that names a column, or has the right number of cells.
std::vector<std::string> header_names(std::string_view head, const row_options& options) {
    constexpr int preamble_lines_max = 20;
    if (head.starts_with("\xEF\xBB\xBF")) head.remove_prefix(3);
    auto rest = head;
    for (int line = 0; line < preamble_lines_max && !rest.empty(); ++line) {
        auto names = first_row(rest, options);
        if (names.size() == options.columns.size() ||
            std::ranges::find_first_of(names, options.columns) != names.end())
            return names;
        rest.remove_prefix(std::min(rest.find('\n'), rest.size() - 1) + 1);
    }
    return first_row(head, options);
}

bool has_moved(const std::vector<std::string>& names, const std::vector<std::string>& columns) {
    if (names.size() != columns.size()) return true;
    for (std::size_t index = 0; index < names.size(); ++index) {
        if (names[index] != columns[index] && std::ranges::count(names, columns[index]) > 0)
            return true;
    }
    return false;
}

}  // namespace

std::string_view row_writer::append_json_line(std::string& out, const weir_value& value) {
    if (value.kind == WEIR_JSON) {
        out.append(value.of.data, value.count);
    } else if (value.kind == WEIR_NULL) {
        out += "null";
    } else {
        return "the value is not JSON";
    }
    out += '\n';
    return {};
}

std::string_view row_writer::append_raw(std::string& out, const weir_value& value) const {
    const bool text =
        value.kind == WEIR_BYTES || value.kind == WEIR_STRING || value.kind == WEIR_JSON;
    if (text)
        out.append(value.of.data, value.count);
    else if (value.kind != WEIR_NULL)
        return "the value is not a byte string";
    else if (options_->is_java_text)
        out += "null";
    out += options_->delimiter;
    return {};
}

std::string_view row_writer::append(std::string& out, const weir_record& record) {
    const auto& options = *options_;
    const bool separates = options.is_array || !options.ends_last_row;
    if (options.fields.empty() && !separates) return append(out, record.value);
    const bool is_json = options.format == row_format::json;
    const std::string_view delimiter = is_json ? "\n" : std::string_view(options.delimiter);
    const auto begin = out.size();
    if (options.is_array) out += has_header_ ? ',' : '[';
    if (options.is_array || (separates && has_header_)) out += delimiter;
    if (options.fields.empty()) {
        if (const auto reason = append(out, record.value); !reason.empty()) {
            out.resize(begin);
            return reason;
        }
        out.resize(out.size() - delimiter.size());
    } else if (is_json) {
        append_json_fields(out, record, options.fields);
    } else {
        append_plain_fields(out, record, options.fields, options.is_base64);
    }
    if (!separates) out += delimiter;
    has_header_ = true;
    return {};
}

void row_writer::end(std::string& out) {
    if (options_->is_array && !std::exchange(has_ended_, true)) out += "\n]";
}

bool row_writer::read_fields(const weir_value& value) {
    fields_.clear();
    if (value.kind == WEIR_STRUCT && value.schema != nullptr) {
        for (std::uint32_t index = 0; index < value.count; ++index)
            fields_.push_back(
                {sdk::view(value.schema->fields[index].name), &value.of.items[index], {}});
        return true;
    }
    if (value.kind == WEIR_MAP) {
        for (std::size_t index = 0; index < value.count; ++index) {
            const auto& key = value.of.items[2 * index];
            if (key.kind != WEIR_STRING) return false;
            fields_.push_back({{key.of.data, key.count}, &value.of.items[2 * index + 1], {}});
        }
        return true;
    }
    if (value.kind != WEIR_JSON || !read_json_object({value.of.data, value.count}, parsed_))
        return false;
    for (const auto& each : parsed_)
        fields_.push_back({each.name, nullptr, each.value});
    return true;
}

void row_writer::append_cell(std::string& out, std::string_view name, std::size_t hint) {
    // Nearly always fields have the order of the columns.
    const bool hit = hint < fields_.size() && fields_[hint].name == name;
    const auto found = hit ? fields_.begin() + static_cast<std::ptrdiff_t>(hint)
                           : std::ranges::find(fields_, name, &field::name);
    if (found == fields_.end()) return;
    const bool is_null =
        found->value != nullptr ? found->value->kind == WEIR_NULL : found->json == "null";
    if (is_null) return;
    cell_.clear();
    if (found->value != nullptr)
        append_text(cell_, *found->value);
    else
        append_json_text(cell_, found->json);
    base::append_csv_cell(out, cell_, {options_->separator, options_->escapes_formulas});
}

void row_writer::append_header(std::string& out) {
    has_header_ = true;
    if (!options_->header) return;
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        if (index > 0) out += options_->separator;
        base::append_csv_cell(out, columns_[index],
                              {options_->separator, options_->escapes_formulas});
    }
    out += "\r\n";
}

bool contradicts_header(const row_options& options, std::string_view head) {
    if (options.format != row_format::csv || !options.header) return false;
    return has_moved(header_names(head, options), options.columns);
}

std::string column_list(const row_options& options) {
    std::string out;
    for (const auto& each : options.columns) {
        if (&each != options.columns.data()) out += options.separator;
        base::append_csv_cell(out, each, {options.separator, false});
    }
    return out + '\n';
}

bool contradicts_earlier_columns(const row_options& options, const csv_file& file) {
    if (!file.column_list.ends_with('\n') || file.column_list == column_list(options)) return false;
    if (!options.header) return has_moved(first_row(file.column_list, options), options.columns);
    // The user may have corrected the header.
    return header_names(file.head, options) != options.columns;
}

bool row_writer::has_column(std::size_t field_index) const {
    const auto name = fields_[field_index].name;
    return (field_index < columns_.size() && columns_[field_index] == name) ||
           std::ranges::find(columns_, name) != columns_.end();
}

void row_writer::leave_out(std::string_view name) {
    ++left_out_;
    if (left_out_names_.size() < left_out_names_max &&
        std::ranges::find(left_out_names_, name) == left_out_names_.end())
        left_out_names_.emplace_back(name);
}

std::vector<std::string> row_writer::take_left_out_names() {
    const auto taken = std::exchange(taken_names_, left_out_names_.size());
    return {left_out_names_.begin() + static_cast<std::ptrdiff_t>(taken), left_out_names_.end()};
}

std::vector<std::string> row_writer::wider_columns() const {
    if (columns_.size() > carried_columns_max) return {};
    auto out = columns_;
    for (std::size_t index = 0; index < fields_.size(); ++index) {
        if (!has_column(index)) out.emplace_back(fields_[index].name);
    }
    return out;
}

std::string_view row_writer::append_csv(std::string& out, const weir_value& value) {
    if (value.kind == WEIR_NULL) {
        fields_.clear();
    } else if (!read_fields(value)) {
        refusal_ = is_blank_text(value) ? refusal::empty : refusal::bad;
        return "a CSV row needs a value with fields: a struct, a map or a JSON object";
    }
    if (columns_.empty()) columns_ = options_->columns;
    if (columns_.empty()) columns_ = wider_columns();
    if (columns_.empty()) {
        refusal_ = refusal::empty;
        return "cannot determine the CSV columns: the first record of the file has no fields";
    }
    for (std::size_t index = 0; index < fields_.size(); ++index) {
        if (has_column(index)) continue;
        if (options_->columns.empty()) {
            refusal_ = refusal::extra_field;
            return "the record has a field that is not a column of the file";
        }
        leave_out(fields_[index].name);
    }
    if (!has_header_) append_header(out);
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        if (index > 0) out += options_->separator;
        append_cell(out, columns_[index], index);
    }
    out += "\r\n";
    return {};
}

void row_end_finder::take(std::string_view piece) {
    if (quotes_) {
        // Within quotes a line break belongs to a cell; a doubled quote opens at once again.
        for (std::size_t at = 0; at < piece.size(); ++at) {
            if (piece[at] == '"') inside_ = !inside_;
            if (piece[at] == '\n' && !inside_) end_ = seen_ + at + 1;
        }
        seen_ += piece.size();
        return;
    }
    const auto before = seen_ - tail_.size();
    tail_ += piece;
    seen_ += piece.size();
    const auto found = tail_.rfind(delimiter_);
    if (found != tail_.npos) end_ = before + found + delimiter_.size();
    const auto kept = std::min(tail_.size(), delimiter_.size() - 1);
    tail_.erase(0, tail_.size() - kept);
}

}  // namespace weir::connect::files
