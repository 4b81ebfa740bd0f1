// weir plan and weir reset: ask a running node, and print its plan.
#include <fmt/format.h>

#include <algorithm>

#include "base/bounded_file.hpp"
#include "cli/client/command.hpp"
#include "cli/client/http_port.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/text_form.hpp"
#include "cli/verbs/plan_text.hpp"
#include "cli/verbs/verbs.hpp"
#include "connect/herder/changes/plan.hpp"

namespace weir::cli::verbs {
namespace {

using json = base::json::value;

constexpr int exit_changes = 3;
constexpr std::chrono::seconds answer_time_max{100};
constexpr std::uintmax_t key_bytes_max = 64;

struct answer {
    int status = 0;  // 0 if none came
    json body;
    std::string problem;
};

answer post(const http_port& http, const std::string& path, const json& request) {
    const auto page = http.call(path, request.dump(), answer_time_max);
    if (!page) return {.problem = page.error()};
    answer out{.status = page->status, .body = json::parse(page->body).value_or(json())};
    out.problem = out.body["message"].string();
    if (out.status == 200 && out.body["result"].is_string()) return out;
    if (out.problem.empty() || out.problem.starts_with("HTTP 40"))
        return {.problem =
                    http.address() + " does not serve plans; is it an older release of Weir?"};
    return out;
}

// Only a file of this name is read, whatever the server asks for.
std::expected<std::string, std::string> read_key(const std::filesystem::path& file) {
    if (file.filename() != plan_key_file)
        return std::unexpected("the node asks for an unknown key");
    auto key = base::read_bounded(file, key_bytes_max);
    if (key) return key;
    return std::unexpected(fmt::format(
        "cannot read {}: {}; run weir plan on the node's machine, as the user of `weir run`",
        file.string(), key.error()));
}

answer ask_for_plan(const http_port& http,
                    const std::vector<connect::pipeline::pipeline_file>& files) {
    auto denied = post(http, "/plan", json::object({{"files", json::array()}}));
    if (!denied.body["key_file"].is_string()) return denied;
    const auto key = read_key(denied.body["key_file"].string());
    if (!key) return {.problem = key.error()};
    auto texts = json::array();
    for (const auto& each : files)
        texts.push_back(json::object({{"name", each.name}, {"text", each.text}}));
    return post(http, "/plan", json::object({{"key", *key}, {"files", std::move(texts)}}));
}

int exit_status_of(const json& plan) {
    const auto result = plan["result"].string();
    if (result == "refused") return exit_usage;
    return result == "unchanged" ? exit_ok : exit_changes;
}

int print(const json& plan, bool is_json, std::string_view last_line) {
    if (is_json) {
        fmt::print("{}\n", terminal_json(plan.dump()));
    } else {
        fmt::print("{}{}\n", plan_text(plan), escaped(last_line));
    }
    return exit_status_of(plan);
}

// Without these, the file does not say where its node is.
json unreadable_plan(const std::string& path, std::vector<config::problem> errors) {
    if (errors.empty()) errors = pipeline_loader(path).load(false).errors;
    connect::changes::plan out;
    for (const auto& each : errors) {
        if (each.key == "file" || each.key == config::syntax_key) out.errors.push_back(each.text());
    }
    return to_json(out);
}

}  // namespace

int run_plan(const arguments& given) {
    std::string path = default_pipeline();
    http_port http;
    bool is_json = false;
    const verb_title title{
        "weir plan",
        "Asks the running node what a reload with this file would do to each component, and "
        "changes "
        "nothing. Exits with 0 if nothing would change, 3 for changes, and 2 for a refusal."};
    auto address = http.address_option();
    address.default_text = "the file's node.http";
    const std::initializer_list<verb_option> table = {
        {"file", &path, "The edited pipeline: a file, or a directory of *.toml files", "FILE|DIR",
         "weir.toml"},
        address,
        http.user_option(),
        http.ca_option(),
        {"--json", &is_json, "Print the plan as JSON"},
    };
    if (const auto ended = parse_options(given, title, table)) return *ended;
    if (path.empty()) path = "weir.toml";
    std::vector<config::problem> errors;
    const auto files = read_pipeline_files(path, errors);
    if (const auto plan = unreadable_plan(path, std::move(errors)); exit_status_of(plan) != exit_ok)
        return print(plan, is_json, plan_summary(plan));
    http.use_file(path, given);
    if (!http.prepare()) return exit_usage;
    const auto planned = ask_for_plan(http, files);
    if (planned.status != 200) return fail("plan", planned.problem);
    return print(planned.body, is_json, plan_summary(planned.body));
}

int run_reset(const arguments& given) {
    std::string name;
    http_port http;
    bool is_confirmed = false;
    bool is_json = false;
    const verb_title title{
        "weir reset",
        "Shows what starting a component anew would do, and exits with 3. With --yes, stops the "
        "component, deletes all that it has stored, and starts it."};
    const std::initializer_list<verb_option> table = {
        {"component", &name, "The name of a source, transform or sink", "COMPONENT"},
        {"--yes", &is_confirmed, "Carry out the reset"},
        http.address_option(),
        http.file_option(),
        http.user_option(),
        http.ca_option(),
        {"--json", &is_json, "Print the plan as JSON"},
    };
    if (const auto ended = parse_options(given, title, table)) return *ended;
    if (!http.prepare()) return exit_usage;
    const auto ask = [&](bool is_dry_run) {
        return post(http, fmt::format("{}/reset?dry_run={}", connector_path(name), is_dry_run),
                    json::object());
    };
    auto planned = ask(true);
    // The log and /health write the kind before the name.
    if (const auto dot = name.find('.'); planned.status == 404 && dot != name.npos) {
        const auto kind = name.substr(0, dot);
        name.erase(0, dot + 1);
        auto shorter = ask(true);
        if (std::ranges::any_of(shorter.body["components"].items(),
                                [&](const json& each) { return each["kind"].string() == kind; }))
            planned = std::move(shorter);
    }
    const bool is_refused = exit_status_of(planned.body) == exit_usage;
    if (planned.status == 200 && is_confirmed && !is_refused) planned = ask(false);
    if (planned.status != 200) {
        fail("reset", planned.problem);
        return planned.status == 404 ? exit_usage : exit_failed;
    }
    const auto* last_line = is_confirmed ? "it has been reset, and starts anew"
                                         : "nothing has changed; add --yes to reset it";
    const int status = print(planned.body, is_json, is_refused ? "nothing has changed" : last_line);
    return is_confirmed && !is_refused ? exit_ok : status;
}

}  // namespace weir::cli::verbs
