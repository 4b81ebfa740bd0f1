// weir export: prints the file and the REST connectors of a running node as one pipeline file.
#include <fmt/format.h>

#include <cstdio>

#include "base/json/value.hpp"
#include "base/text/lists.hpp"
#include "cli/client/command.hpp"
#include "cli/client/http_port.hpp"
#include "cli/client/text_form.hpp"
#include "cli/verbs/verbs.hpp"
#include "connect/configs/export.hpp"

namespace weir::cli::verbs {

int run_export(const arguments& given) {
    http_port http;
    const verb_title title{"weir export",
                           "Prints a running pipeline, with the connectors that were created by "
                           "REST, as one pipeline file. Secrets become references to variables."};
    const std::initializer_list<verb_option> table = {http.address_option(), http.file_option(),
                                                      http.user_option(), http.ca_option()};
    if (const auto ended = parse_options(given, title, table)) return *ended;
    if (!http.prepare()) return exit_usage;
    const auto page = http.call("/export", {}, std::chrono::seconds(30));
    if (!page) return fail("export", page.error());
    if (page->status != 200) {
        const auto error = base::json::value::parse(page->body);
        if (error && page->status != 404)
            return fail("export", escaped((*error)["message"].string()));
        return fail("export",
                    http.address() + " does not serve exports; is it an older release of Weir?");
    }
    const auto& text = page->body;
    if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0)
        return fail("export", "cannot write to standard output");
    int status = exit_ok;
    for (const auto line : base::split(text, '\n')) {
        const bool is_error = line.starts_with(connect::configs::export_error);
        if (!is_error && !line.starts_with(connect::configs::export_note)) break;
        fmt::print(stderr, "{}\n", escaped(line.substr(2)));
        if (is_error) status = exit_failed;
    }
    return status;
}

}  // namespace weir::cli::verbs
