// weir import: prints connectors of Kafka Connect as a pipeline file.
#include "connect/configs/migration/import.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "cli/client/command.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/text_form.hpp"
#include "cli/config_files.hpp"
#include "cli/verbs/running_connect.hpp"
#include "cli/verbs/verbs.hpp"
#include "connect/configs/migration/worker_file.hpp"

namespace weir::cli::verbs {
namespace {

namespace migration = connect::migration;

constexpr std::uintmax_t import_bytes_max = 16 << 20;
constexpr std::string_view secrets_heading = "# Secrets, written by `weir import`.\n";

// These return the error, which is empty if there is none.
std::string read_import_file(const std::string& path, bool is_worker,
                             migration::import_request& into) {
    const auto text = read_bounded(path, import_bytes_max);
    if (!text && path.contains(':')) return "no such file; a URL begins with http:// or https://";
    if (!text) return path + ": " + text.error();
    const auto stem = std::filesystem::path(path).stem().string();
    const auto error = is_worker ? migration::read_worker(*text, into.worker)
                                 : migration::read_saved({stem, *text}, into.connectors);
    return error.empty() ? "" : path + ": " + error;
}

std::string write_secrets(const std::string& path, const migration::flat_config& secrets) {
    // The variables of earlier imports stay, because the file may be their only copy.
    std::string text(secrets_heading);
    if (::access(path.c_str(), F_OK) == 0) text = read_bounded(path, import_bytes_max).value_or("");
    if (!text.starts_with(secrets_heading))
        return path + " exists and is not from an import; choose another name";
    if (!text.ends_with('\n')) text += '\n';
    for (const auto& [name, value] : secrets) {
        // Some servers return asterisks for a secret. The variable must then stay unset.
        const bool is_masked = value.find_first_not_of('*') == value.npos;
        auto line = (is_masked ? "# Masked by the server: " : "") + name + "='";
        const auto last = text.rfind('\n' + line);
        for (const char each : value)
            line += each == '\'' ? "'\\''" : std::string_view(&each, 1);
        line += "'\n";
        if (last == text.npos || text.compare(last + 1, line.size(), line) != 0) text += line;
    }
    auto draft = path + ".XXXXXX";
    const int file = ::mkstemp(draft.data());  // with the mode 600
    bool is_written = file >= 0 && ::write(file, text.data(), text.size()) == std::ssize(text);
    if (file >= 0 && ::close(file) != 0) is_written = false;
    if (is_written && std::rename(draft.c_str(), path.c_str()) == 0) return {};
    auto error = fmt::format("cannot write {}: {}", path, std::strerror(errno));
    if (file >= 0) ::unlink(draft.c_str());
    return error;
}

// The status 1 is reserved for a file that was printed with errors.
int refuse_import(std::string_view error) {
    fail("import", escaped(error));
    return exit_usage;
}

int print_import(const migration::import_request& request, const std::string& secrets_path) {
    connect::plugin::catalogue connectors;
    connectors.scan(connect::plugin::search_path(std::getenv("WEIR_PLUGIN_PATH"), {}));
    auto options = reading_options_of(connectors, false);
    options.environment = nullptr;
    auto made = migration::import_pipeline(request, options);
    if (!secrets_path.empty()) {
        const auto error = write_secrets(secrets_path, made.secrets);
        if (!error.empty()) return refuse_import(error);
    } else if (!made.secrets.empty()) {
        made.report += "note: `weir check` needs the variables; --secrets FILE writes them\n";
    }
    if (std::fputs(made.text.c_str(), stdout) < 0 || std::fflush(stdout) != 0)
        return refuse_import("cannot write to standard output");
    fmt::print(stderr, "{}", escaped_lines(made.report));
    if (!made.has_errors) return exit_ok;
    return fail("import", "tables with errors are commented out; mend them, then remove the #>");
}

}  // namespace

int run_import(const arguments& given) {
    migration::import_request request;
    std::vector<std::string> inputs;
    std::string worker;
    std::string secrets;
    connect_login login;
    const verb_title title{"weir import",
                           "Prints connectors of Kafka Connect as a pipeline file. Exits with 1 if "
                           "a setting has no counterpart; a comment then says what to do."};
    const std::initializer_list<verb_option> table = {
        {"INPUT", &inputs,
         "Files with connectors as JSON or properties, or the URL of a running Connect, which "
         "also gives the offsets"},
        {"--worker", &worker, "The worker's properties, for its cluster, login and converters",
         "FILE", "none"},
        {"--bootstrap", &request.bootstrap, "The brokers of the Kafka cluster", "ADDRESS",
         "the worker's"},
        {"--secrets", &secrets, "Add the variables that replace passwords to this file", "FILE",
         "none"},
        {"--user", &login.user, "Log in to Connect, with the password in WEIR_HTTP_PASSWORD",
         "NAME", "none"},
        {"--ca", &login.tls_ca, "With an https URL, trust the authorities in this PEM file", "FILE",
         "the system's"}};
    if (const auto ended = parse_options(given, title, table)) return *ended;
    auto error = worker.empty() ? "" : read_import_file(worker, true, request);
    for (const auto& each : inputs) {
        if (!error.empty()) break;
        const bool is_url = each.contains("://");
        request.is_running = request.is_running || is_url;
        error = is_url ? read_running_connect(each, login, request.connectors)
                       : read_import_file(each, false, request);
    }
    return error.empty() ? print_import(request, secrets) : refuse_import(error);
}

}  // namespace weir::cli::verbs
