// Writes and reads the header __weir.types.
#include <fmt/format.h>

#include <charconv>

#include "base/crc32c.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::data {
namespace {

std::string names_checksum(const typed_columns& columns) {
    std::string names;
    for (const auto& each : columns)
        names += each.name + '\0';
    return fmt::format("{:08x}:", base::crc32c(base::as_bytes(names)));
}

column_type in_version_1(const column_type& of) {
    column_type out{.is = of.is, .scale = of.scale, .is_array = of.is_array};
    if (std::string_view("cCeaAxBYm").contains(static_cast<char>(of.is))) out.is = encoding::text;
    if (of.is == encoding::decimal_double) out.is = encoding::float64;
    if (of.is == encoding::decimal_number || of.is == encoding::json) return {};
    return out;
}

void append_sized_text(std::string_view text, std::string& out) {
    out.append("(").append(std::to_string(text.size())).append(")").append(text);
}

void append_type(const column_type& of, std::string& out) {
    if (of.is_array) out += '[';
    out += static_cast<char>(of.is);
    if (has_scale(of.is)) out += std::to_string(of.scale);
    if (of.is == encoding::label) append_sized_text(of.labels, out);
    if (of.differs != caveat::none) out += {'!', static_cast<char>(of.differs)};
}

// "3:10,2 4:5,0": the index of each column with its digits.
std::string details_text(const row_types& types) {
    std::string out;
    for (std::size_t index = 0; index < types.columns.size(); ++index) {
        const auto digits = details_in(types, types.columns[index].name);
        if (!digits.empty()) out += fmt::format("{}{}:{}", out.empty() ? "" : " ", index, digits);
    }
    return out;
}

void read_details(std::string_view text, row_types& into) {
    for (auto each : base::split(text, ' ')) {
        const auto index = base::take_number<std::size_t>(each);
        if (index && *index < into.columns.size() && each.starts_with(':'))
            into.details.push_back(
                fmt::format("{}\n{}", into.columns[*index].name, each.substr(1)));
    }
}

// Each function consumes its part of the text, and returns false if the part is not there.
struct header_reader {
    std::string_view rest;

    bool skip(std::string_view text) {
        if (!rest.starts_with(text)) return false;
        rest.remove_prefix(text.size());
        return true;
    }
    template <class Letter>
    bool letter(Letter& into) {
        if (rest.empty()) return false;
        into = static_cast<Letter>(rest.front());
        rest.remove_prefix(1);
        return true;
    }
    template <class Number>
    bool number(Number& into) {
        const auto parsed = std::from_chars(rest.data(), rest.data() + rest.size(), into);
        rest.remove_prefix(static_cast<std::size_t>(parsed.ptr - rest.data()));
        return parsed.ec == std::errc();
    }
    bool sized_text(std::string& into) {
        std::size_t size = 0;
        if (!skip("(") || !number(size) || !skip(")") || size > rest.size()) return false;
        into = rest.substr(0, size);
        return skip(into);
    }
    bool type(column_type& into) {
        into.is_array = skip("[");
        if (!letter(into.is)) return false;
        if (has_scale(into.is) && !number(into.scale)) return false;
        if (into.is == encoding::label && !sized_text(into.labels)) return false;
        return !skip("!") || letter(into.differs);
    }
};

}  // namespace

std::vector<std::string> write_types_headers(const row_types& types) {
    auto first = names_checksum(types.columns);
    auto second = first;
    bool has_interval = false;
    for (const auto& each : types.columns) {
        append_type(in_version_1(each.type), first);
        append_type(each.type, second);
        has_interval = has_interval || each.type.is == encoding::interval;
    }
    for (const auto& each : types.omitted)
        append_sized_text(each, second.append(";o"));
    if (!types.placeholder.empty()) append_sized_text(types.placeholder, second.append(";p"));
    if (!types.details.empty()) append_sized_text(details_text(types), second.append(";n"));
    if (types.is_exact) second.append(";x(0)");
    if (!types.filled.empty()) append_sized_text(types.filled, second.append(";f"));
    const bool is_captured = types.role == record_role::captured;
    std::vector<std::string> out;
    if (is_captured) out.push_back("1:" + first);
    if (is_captured && first == second && !has_interval) return out;
    out.push_back(
        fmt::format("2:{}:{}", static_cast<char>(types.role), types.columns.empty() ? "" : second));
    return out;
}

std::optional<row_types> read_types_header(std::string_view header, const value& row) {
    const auto role = role_in(header);
    if (!role) return std::nullopt;
    const bool is_first_version = header.starts_with('1');
    header_reader from{header.substr(is_first_version ? 2 : 4)};
    if (from.rest.empty()) return std::nullopt;
    row_types out{.columns = {}, .role = *role};
    const auto members = items(row);
    for (std::size_t index = 0; index < members.size(); index += 2)
        out.columns.push_back({std::string(text(members[index])), {}});
    if (!from.skip(names_checksum(out.columns))) return std::nullopt;
    for (std::size_t index = 0; index < out.columns.size(); ++index) {
        auto& type = out.columns[index].type;
        if (!from.type(type)) return std::nullopt;
        // Version 1 has one letter for both encodings of an interval.
        const bool is_string = members[index * 2 + 1].kind == WEIR_STRING;
        if (is_first_version && type.is == encoding::interval && !is_string)
            type.differs = caveat::interval_length;
    }
    while (from.skip(";")) {
        char key = 0;
        std::string item;
        if (!from.letter(key) || !from.sized_text(item)) return std::nullopt;
        if (key == 'o') out.omitted.push_back(item);
        if (key == 'p') out.placeholder = item;
        if (key == 'f') out.filled = item;
        if (key == 'n') read_details(item, out);
        if (key == 'x') out.is_exact = true;
    }
    if (!from.rest.empty()) return std::nullopt;
    return out;
}

bool has_envelope_columns(std::string_view header) {
    static const std::string checksums[] = {names_checksum({{"schema", {}}, {"payload", {}}}),
                                            names_checksum({{"payload", {}}, {"schema", {}}})};
    header.remove_prefix(std::min<std::size_t>(header.size(), header.starts_with('1') ? 2 : 4));
    return header.starts_with(checksums[0]) || header.starts_with(checksums[1]);
}

}  // namespace weir::connect::data
