#include "connect/avro/jackson_text.hpp"

#include <map>

#include "connect/data/number_text.hpp"

namespace weir::connect::avro {

std::vector<const base::json::member*> ordered_members(const base::json::value& object,
                                                       member_order order) {
    // Equal keys keep their order. This is less code than a sort.
    std::multimap<std::string_view, const base::json::member*> by_name;
    for (const auto& each : object.members())
        by_name.emplace(order == member_order::sorted ? each.name : std::string_view(), &each);
    std::vector<const base::json::member*> members;
    members.reserve(by_name.size());
    for (const auto& each : by_name)
        members.push_back(each.second);
    return members;
}

void append_separator(std::string& out) {
    if (!out.ends_with('[') && !out.ends_with('{')) out += ',';
}

void append_member_name(std::string& out, std::string_view name) {
    append_separator(out);
    base::json::append_quoted(out, name, base::json::escape_style::jackson);
    out += ':';
}

void append_jackson_text(std::string& out, const base::json::value& value, member_order order) {
    if (value.is_object()) {
        out += '{';
        for (const auto* each : ordered_members(value, order)) {
            append_member_name(out, each->name);
            append_jackson_text(out, each->content, order);
        }
        out += '}';
    } else if (value.is_array()) {
        out += '[';
        for (const auto& each : value.items()) {
            append_separator(out);
            append_jackson_text(out, each, order);
        }
        out += ']';
    } else {
        const auto text = value.dump({.escapes = base::json::escape_style::jackson});
        const auto number = value.real();
        if (number && text.find_first_of(".e") != std::string::npos)
            out += data::number_text::of_double(*number).view();
        else
            out += text;
    }
}

}  // namespace weir::connect::avro
