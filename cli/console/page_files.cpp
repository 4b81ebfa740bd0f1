#include "cli/console/page_files.hpp"

#include <fmt/format.h>

#include "base/crc32c.hpp"
#include "base/ensure.hpp"
#include "base/text/lists.hpp"
#include "broker/protocol/compression/codec.hpp"
#include "cli/console/context.hpp"

// embed.py defines these and describes the format.
extern "C" const char weir_console_archive[];
extern "C" const std::size_t weir_console_archive_size;
extern "C" const std::size_t weir_console_inflated_size;

namespace weir::cli::console {
namespace {

// Without a Trusted Types policy, the browser rejects every attempt to parse text as markup.
constexpr const char* content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

base::bytes inflate_archive() {
    base::bytes out;
    const auto done = broker::protocol::compression::inflate_gzip(
        base::as_bytes(std::string_view(weir_console_archive, weir_console_archive_size)),
        weir_console_inflated_size, out);
    ensure(done.has_value());
    return out;
}

response find_page_file(std::string_view name) {
    static const auto archive = inflate_archive();
    const auto fields = base::split(base::as_text(archive), '\0');
    for (std::size_t at = 0; at + 2 < fields.size(); at += 3) {
        if (fields[at] != name) continue;
        return {.content_type = std::string(fields[at + 1]), .body = std::string(fields[at + 2])};
    }
    return error_response(404, "HTTP 404 Not Found");
}

response get_page_file(const request& asked) {
    const bool is_index = asked.parameters.empty();
    // The page's relative URLs need the slash.
    if (is_index && !asked.path.ends_with('/')) return rest::console_redirect();
    auto out = find_page_file(is_index ? "index.html" : asked.parameters.front());
    if (out.status != 200) return out;
    const auto tag = fmt::format("\"{:08x}\"", base::crc32c(base::as_bytes(out.body)));
    if (asked.header("if-none-match").value_or("").contains(tag)) out = rest::empty_response(304);
    // The browser asks each time, so it gets the files of an upgraded program at once.
    out.headers = {{"Cache-Control", "private, no-cache"},
                   {"ETag", tag},
                   {"Content-Security-Policy", content_security_policy},
                   {"X-Frame-Options", "DENY"},
                   {"Referrer-Policy", "same-origin"}};
    return out;
}

}  // namespace

void add_page_routes(std::vector<connect::http::route>& into) {
    for (const auto* pattern : {"/console", "/console/{file}"})
        into.push_back({"GET", pattern, base::http::access::view, get_page_file});
}

}  // namespace weir::cli::console
