// parse_url and parse_query_string. The fields have Vector's names. Unlike the HTTP client's
// parser, this one accepts any scheme and whatever a browser or a bot has sent. Pure.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/text/percent.hpp"
#include "base/text/utf8.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/line_reader.hpp"
#include "transforms/sql/values/network_address.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

constexpr std::string_view url_fields[] = {"scheme", "username", "password", "host",
                                           "port",   "path",     "query",    "fragment"};

// A URL of these schemes must have a host.
struct web_scheme {
    std::string_view name;
    std::string_view port;
};
constexpr web_scheme web_schemes[] = {
    {"http", "80"}, {"https", "443"}, {"ws", "80"}, {"wss", "443"}, {"ftp", "21"}};

json decoded_query_part(std::string_view text, data::arena& memory) {
    if (!text.contains('%') && !text.contains('+')) return data::make_string(text);
    reused<std::string> bytes;
    (void)base::append_percent_decoded(bytes, text, base::url_part::query);
    if (!base::is_utf8(bytes)) return data::make_string(memory.copy(base::to_valid_utf8(bytes)));
    return data::make_string(memory.copy(bytes));
}

std::optional<json> read_query(line_reader query) {
    reused<std::vector<json>> pairs;
    for (; !query.rest.empty(); query.skip("&")) {
        const auto pair = query.take_until('&');
        if (pair.empty()) continue;
        if (pairs.size() == 2 * line_fields_max) {
            (void)query.fail("the query has too many parameters");
            return std::nullopt;
        }
        const auto name = pair.substr(0, pair.find('='));
        pairs.push_back(decoded_query_part(name, query.in.memory));
        const auto value = pair.substr(std::min(name.size() + 1, pair.size()));
        pairs.push_back(decoded_query_part(value, query.in.memory));
    }
    return grouped_object(pairs, query.in.memory);
}

bool query_string(call_context& in, const datum* of, datum& result) {
    line_reader query(in, "parse_query_string", of[0].text());
    query.skip("?");
    const auto object = read_query(query);
    return object && give_json(in, *object, result);
}

std::string_view lowered_copy(std::string_view text, data::arena& memory) {
    const auto room = memory.take_array<char>(text.size());
    std::ranges::transform(text, room.begin(), [](char each) { return base::lower(each); });
    return {room.data(), room.size()};
}

bool is_url_scheme(std::string_view text) {
    return !text.empty() && base::is_letter(text[0]) && std::ranges::all_of(text, [](char each) {
        return base::is_alphanumeric(each) || each == '+' || each == '-' || each == '.';
    });
}

bool is_url_host(std::string_view host) {
    if (host.starts_with('[') && host.ends_with(']')) {
        const auto address = host.substr(1, std::min(host.find('%'), host.size() - 1) - 1);
        return address.contains(':') && read_address(address, address_syntax::inet);
    }
    return host.find_first_of(" <>[]\\^|") == host.npos &&
           std::ranges::none_of(host, base::is_control);
}

// Takes "user:password@host:port". `scheme` is null if it is not one of web_schemes.
bool read_url_authority(line_reader& url, const web_scheme* scheme, line_fields& into) {
    // Browsers read a backslash as a slash, which decides what the host is.
    auto text = url.take_until_any(scheme != nullptr ? "/?#\\" : "/?#");
    if (const auto at = text.rfind('@'); at != text.npos) {
        const auto login = text.substr(0, at);
        const auto colon = std::min(login.find(':'), at);
        into.set("username", data::make_string(login.substr(0, colon)));
        into.set("password", data::make_string(login.substr(std::min(colon + 1, at))));
        text.remove_prefix(at + 1);
    }
    const auto host = text.substr(0, text.find(':', text.starts_with('[') ? text.find(']') : 0));
    if (host.empty() && scheme != nullptr) return url.fail("the host is missing");
    if (!is_url_host(host)) return url.fail("the host is invalid");
    if (!host.empty()) into.set("host", data::make_string(lowered_copy(host, url.in.memory)));
    const auto port = text.substr(std::min(host.size() + 1, text.size()));
    if (port.empty()) return true;
    const auto number = base::parse_number<std::uint16_t>(port);
    if (scheme != nullptr && number == base::parse_number<std::uint16_t>(scheme->port)) return true;
    return (number && into.set_number("port", port)) ||
           url.fail("the port is not a number between 0 and 65535");
}

bool url_parts(call_context& in, const datum* of, datum& result) {
    line_reader url(in, "parse_url", base::trim(of[0].text()));
    const auto written = url.take_until(':');
    if (!is_url_scheme(written) || !url.skip(":"))
        return url.fail("the URL has no scheme; for a path, write 'http://localhost' || path");
    const auto name = lowered_copy(written, in.memory);
    const auto* scheme = std::ranges::find(web_schemes, name, &web_scheme::name);
    if (scheme == std::end(web_schemes)) scheme = nullptr;
    line_fields fields(url_fields, in.memory);
    fields.set_text("scheme", name);
    fields.set_text("username", "");
    fields.set_text("password", "");
    if (scheme != nullptr && of[1].is_true()) (void)fields.set_number("port", scheme->port);
    if (url.skip("//")) {
        if (!read_url_authority(url, scheme, fields)) return false;
    } else if (scheme != nullptr) {
        return url.expected("// after the scheme");
    }
    const auto path = url.take_until_any("?#");
    fields.set("path", data::make_string(path.empty() && scheme != nullptr ? "/" : path));
    url.skip("?");
    auto query = url;
    query.rest = url.take_until('#');
    const auto parameters = read_query(query);
    if (!parameters) return false;
    fields.set("query", *parameters);
    if (url.skip("#")) fields.set("fragment", data::make_string(url.rest));
    return fields.give(in, result);
}

bool url_members(call_context& in, const datum*, datum& result) {
    return give_names(in, url_fields, result);
}

}  // namespace

std::span<const function> url_functions() {
    constexpr auto url = [] {
        auto row =
            make_function("parse_url", {text_type, boolean_type}, {type_id::jsonb}, url_parts);
        row.parameters = "value,default_known_ports=false";
        row.members = url_members;
        return row;
    }();
    constexpr auto query =
        make_function("parse_query_string", {text_type}, {type_id::jsonb}, query_string);
    static constexpr function rows[] = {
        url,
        query,
        renamed(url, "try_parse_url", parsed_or_null<url_parts>),
        renamed(query, "try_parse_query_string", parsed_or_null<query_string>),
    };
    return rows;
}

}  // namespace weir::transforms::sql
