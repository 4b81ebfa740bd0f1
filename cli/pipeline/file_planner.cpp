#include "cli/pipeline/file_planner.hpp"

#include <unistd.h>

#include <array>

#include "base/text/ascii.hpp"
#include "base/text/constant_time.hpp"
#include "cli/client/loading.hpp"
#include "connect/rest/responses.hpp"
#include "connect/stores/private_file.hpp"

namespace weir::cli {
namespace {

namespace rest = connect::rest;

std::vector<std::string> texts_of(const std::vector<weir::config::problem>& problems) {
    std::vector<std::string> out;
    out.reserve(problems.size());
    for (const auto& each : problems)
        out.push_back(each.text());
    return out;
}

}  // namespace

connect::pipeline::difference review_file(const connect::pipeline::pipeline& current,
                                          const connect::herder::component_table& components,
                                          connect::pipeline::reading& read) {
    if (read.errors.empty()) read.errors = components.conflicts(read.result.components);
    if (!read.errors.empty()) return {};
    return connect::pipeline::difference_of(current, read.result);
}

file_planner::file_planner(std::string path, connect::herder::member& member,
                           connect::herder::requests& requests)
    : path_(std::move(path)),
      key_path_(std::filesystem::absolute(member.options.worker.data_dir / plan_key_file)),
      member_(member),
      requests_(requests) {}

void file_planner::set_current(connect::pipeline::pipeline current) {
    const std::lock_guard lock(mutex_);
    current_ = std::make_shared<const connect::pipeline::pipeline>(std::move(current));
}

// Written at the first request of each process.
std::expected<std::string, std::string> file_planner::key() {
    const std::lock_guard lock(mutex_);
    if (std::error_code error; !key_.empty() && std::filesystem::exists(key_path_, error))
        return key_;
    std::array<char, 32> bytes{};
    if (::getentropy(bytes.data(), bytes.size()) != 0)
        return std::unexpected("the system has no random numbers");
    auto made = base::to_hex({bytes.data(), bytes.size()});
    if (auto failure = connect::stores::replace_private_file(key_path_, made); !failure.empty())
        return std::unexpected(std::move(failure));
    key_ = std::move(made);
    return key_;
}

connect::changes::plan file_planner::plan(std::vector<connect::pipeline::pipeline_file> files) {
    std::unique_lock lock(mutex_);
    const auto current = current_;
    lock.unlock();
    pipeline_loader loader(path_);
    auto read = loader.load(std::move(files));
    auto changes = review_file(*current, member_.components, read);
    connect::changes::plan out{.errors = texts_of(read.errors),
                               .needs_restart = std::move(changes.needs_restart),
                               .warnings = texts_of(read.warnings),
                               .settings = std::move(changes.users)};
    if (!out.errors.empty()) return out;
    const auto settings_before = out.settings.size();
    if (current->rest_paths != read.result.rest_paths) out.settings.emplace_back("node.rest_paths");
    if (current->rest_env != read.result.rest_env) out.settings.emplace_back("node.rest_env");
    const bool has_other_limits = out.settings.size() > settings_before;
    auto rest_loader = loader.rest_loader(read);
    out.components = requests_.plan_file({.components = std::move(read.result.components),
                                          .secrets = std::move(read.secrets),
                                          .loader = std::move(rest_loader)},
                                         has_other_limits);
    return out;
}

connect::http::response file_planner::answer(const base::json::value& request) {
    const auto secret = key();
    if (!secret) return connect::http::error_response(500, secret.error());
    if (!base::equals_in_constant_time(request["key"].string(), *secret)) {
        return rest::json_response(
            rest::json::object({{"error_code", 403},
                                {"message", "The member key must be the content of key_file."},
                                {"key_file", key_path_.string()}}),
            403);
    }
    std::vector<connect::pipeline::pipeline_file> files;
    for (const auto& each : request["files"].items()) {
        files.push_back({.name = std::string(each["name"].string()),
                         .text = std::string(each["text"].string())});
    }
    if (files.empty()) return connect::http::error_response(400, "The list of files is empty.");
    return rest::json_response(to_json(plan(std::move(files))));
}

}  // namespace weir::cli
