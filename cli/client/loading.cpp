#include "cli/client/loading.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <tuple>

#include "base/http/gate.hpp"
#include "base/log.hpp"
#include "cli/config_files.hpp"
#include "config/http_config.hpp"
#include "config/own_login.hpp"
#include "transforms/smt/chain.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;
using connect::pipeline::pipeline_file;

constexpr std::uintmax_t file_size_max = 4UL << 20;

// The files of a pipeline; the error says why there are none.
std::expected<std::vector<std::string>, std::string> files_of(const std::string& path) {
    std::error_code error;
    if (!fs::is_directory(path, error)) return std::vector{path};
    std::vector<std::string> out;
    for (fs::directory_iterator each(path, error), end; !error && each != end;
         each.increment(error)) {
        if (each->path().extension() == ".toml") out.push_back(each->path().string());
    }
    if (error) return std::unexpected(error.message());
    if (out.empty()) return std::unexpected("the directory contains no *.toml file");
    std::ranges::sort(out);
    return out;
}

// From the root, as it is written: a link that leads elsewhere tomorrow keeps its name.
std::string whole_path(const std::string& path) {
    std::error_code error;
    auto out = fs::absolute(path, error).lexically_normal().string();
    while (out.size() > 1 && out.ends_with('/'))
        out.pop_back();
    return out;
}

// Where this process logs to, when that is a file.
std::vector<std::string> log_files() {
    std::vector<std::string> out;
    for (const auto* each : {"/proc/self/fd/1", "/proc/self/fd/2"}) {
        std::error_code error;
        if (fs::is_regular_file(each, error)) out.push_back(fs::read_symlink(each, error).string());
    }
    return out;
}

std::string home_directory() {
    const char* home = std::getenv("HOME");
    return home == nullptr ? "" : home;
}

}  // namespace

connect::pipeline::reading_options reading_options_of(const connect::plugin::catalogue& connectors,
                                                      bool reach) {
    return {.connectors = connectors,
            .transforms = transforms::smt::make_chain,
            .steps = transforms::smt::describe_steps,
            .streams = transforms::views::make_transform,
            .own_files = log_files(),
            .home = home_directory(),
            .reach = reach,
            .environment = environ,
            .external = secret_sources(""),
            .real_path = sdk::resolved_path};
}

std::vector<pipeline_file> read_pipeline_files(const std::string& path,
                                               std::vector<weir::config::problem>& errors) {
    const auto fail = [&errors](const std::string& file, const std::string& reason) {
        errors.push_back({.place = file, .key = "file", .reason = "cannot be read: " + reason});
    };
    const auto names = files_of(path);
    if (!names) fail(path, names.error());
    std::vector<pipeline_file> files;
    for (const auto& each : names.value_or(std::vector<std::string>())) {
        auto text = read_bounded(each, file_size_max);
        if (text) {
            files.push_back({.name = each,
                             .text = std::move(*text),
                             .sources = secret_sources(fs::path(each).parent_path().string())});
        } else {
            fail(each, text.error());
        }
    }
    return files;
}

connect::pipeline::reading pipeline_loader::load(bool reach) {
    connect::pipeline::reading failed;
    const auto files = read_pipeline_files(path_, failed.errors);
    if (files.empty()) return failed;
    auto out = read(files, reach);
    out.errors.insert(out.errors.begin(), failed.errors.begin(), failed.errors.end());
    sort_by_place(out.errors);
    return out;
}

connect::pipeline::reading pipeline_loader::load(std::vector<pipeline_file> files) {
    std::error_code error;
    const auto directory =
        fs::is_directory(path_, error) ? path_ : fs::path(path_).parent_path().string();
    for (auto& each : files)
        each.sources = secret_sources(directory);
    auto out = read(files, false);
    sort_by_place(out.errors);
    return out;
}

connect::pipeline::reading pipeline_loader::read(const std::vector<pipeline_file>& files,
                                                 bool reach) {
    std::error_code error;
    files_ = {.files = {}, .directory = fs::is_directory(path_, error) ? whole_path(path_) : ""};
    for (const auto& each : files)
        files_.files.push_back(whole_path(each.name));
    const auto document = connect::pipeline::read_files(files);
    auto plugin_directories = connect::plugin::search_path(
        std::getenv("WEIR_PLUGIN_PATH"), connect::pipeline::plugin_path(document));
    connectors_.scan(plugin_directories);
    auto options = reading_options_of(connectors_, reach);
    // JAAS files, config providers and the password files of container images.
    std::vector<std::string> external_files;
    options.external.file = [&external_files, read = options.external.file](const auto& path) {
        external_files.push_back(path);
        return read(path);
    };
    auto out = connect::pipeline::read_pipeline(document, options);
    out.files.keys = std::move(external_files);
    out.files.merge({.keys = std::move(plugin_directories)});
    out.files.keys.push_back(path_);
    // A file that is added to the directory must not restart the connectors created by REST.
    for (const auto& each : files) {
        if (fs::is_symlink(each.name, error) || fs::hard_link_count(each.name, error) != 1)
            out.files.keys.push_back(each.name);
    }
    for (auto& each : out.result.components)
        each.file = whole_path(weir::config::file_place::parse(each.place).file);
    if (auto written = out.result.broker) {
        out.result.client_settings =
            weir::config::own_client_settings(weir::config::make_broker_config(*written));
    }
    sort_by_place(out.warnings);
    return out;
}

std::shared_ptr<const connect::configs::connector_loader> pipeline_loader::rest_loader(
    const connect::pipeline::reading& file) const {
    return std::make_shared<const connect::configs::connector_loader>(
        file, reading_options_of(connectors_, false),
        files_.directory.empty() ? fs::path(path_).parent_path().string() : path_);
}

void check_http_certificate(connect::pipeline::reading& read) {
    auto& written = read.result.http_settings;
    const auto* cert = written.find("weir.http.tls.cert");
    if (cert == nullptr) return;
    const auto opened = base::http::gate(weir::config::read_http_policy(written)).open();
    if (!opened)
        read.errors.push_back(
            {.place = cert->place, .key = "node.http_tls", .reason = opened.error()});
}

std::string bootstrap_of(const connect::pipeline::pipeline& of) {
    if (!of.broker) return of.bootstrap;
    auto written = *of.broker;
    return weir::config::own_address(weir::config::make_broker_config(written));
}

std::filesystem::path worker_directory(const connect::pipeline::pipeline& pipeline) {
    return std::filesystem::path(pipeline.data_dir) / "worker";
}

std::string default_pipeline() {
    std::error_code error;
    return fs::exists("weir.toml", error) ? "weir.toml" : "";
}

void sort_by_place(std::vector<weir::config::problem>& problems) {
    std::ranges::sort(problems, {}, [](const auto& each) {
        return std::tuple(weir::config::file_place::parse(each.place), each.key);
    });
}

std::string json_text(std::string_view text) {
    return fmt::format("\"{}\"", base::log_line_of(text, base::log_format::json));
}

}  // namespace weir::cli
