// weir top: polls /metrics, /health and /cluster of a running pipeline and shows its status.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <sstream>

#include "base/json/value.hpp"
#include "cli/client/cluster_figures.hpp"
#include "cli/client/command.hpp"
#include "cli/client/figures.hpp"
#include "cli/client/http_port.hpp"
#include "cli/output.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/top/terminal.hpp"
#include "cli/verbs/verbs.hpp"

namespace weir::cli::verbs {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

struct top_options {
    http_port http;
    milliseconds interval{1000};
    bool once = false;
    bool json = false;
};

std::optional<int> parse_top(const arguments& given, top_options& into) {
    std::string interval = "1s";
    const verb_title title{
        "weir top",
        "Shows the state, rates, lag and errors of a running pipeline. Press q to quit."};
    const std::initializer_list<verb_option> table = {
        into.http.address_option(),
        into.http.file_option(),
        into.http.user_option(),
        into.http.ca_option(),
        {"--interval", &interval, "Time between updates, such as 500ms or 2m", "DURATION",
         interval},
        {"--once", &into.once, "Print one update after the first interval and exit"},
        {"--json", &into.json, "Print one JSON object per update"},
    };
    if (const auto ended = parse_options(given, title, table)) return ended;
    char* rest = nullptr;
    const std::int64_t number = std::strtoll(interval.c_str(), &rest, 10);
    const std::string_view unit = rest;
    constexpr std::int64_t number_max = 1'000'000;
    const std::int64_t scale = unit == "ms" ? 1 : unit == "s" || unit.empty() ? 1000 : 60'000;
    const bool is_known = unit == "ms" || unit == "s" || unit == "m" || unit.empty();
    into.interval = milliseconds(std::clamp<std::int64_t>(number, 0, number_max) * scale);
    if (number > 0 && number < number_max && is_known && into.interval >= milliseconds(100)) {
        return std::nullopt;
    }
    fmt::print(stderr, "--interval: '{}' is not a duration of at least 100ms\n", interval);
    return exit_usage;
}

std::expected<reading, std::string> read(const top_options& options) {
    auto page = options.http.call("/metrics");
    if (!page) return std::unexpected(page.error());
    if (page->status != 200) {
        return std::unexpected(fmt::format("{}/metrics returned HTTP status {}",
                                           options.http.address(), page->status));
    }
    auto samples = parse_metrics(page->body);
    if (!samples) {
        return std::unexpected(
            fmt::format("{}/metrics: {}", options.http.address(), samples.error()));
    }
    const auto now = steady_clock::now().time_since_epoch();
    return reading{.samples = std::move(*samples),
                   .seconds = std::chrono::duration<double>(now).count()};
}

// The page is optional: a broker alone lists no tasks there.
std::vector<std::string> read_problems(const top_options& options) {
    const auto page = options.http.call("/health");
    std::vector<std::string> out;
    if (!page) return out;
    const auto health = base::json::value::parse(page->body).value_or(base::json::value());
    if (health["status"].string() == "unhealthy" && health["message"].is_string())
        out.emplace_back(health["message"].string());
    for (const auto& each : health["problems"].items()) {
        if (each.is_string()) out.emplace_back(each.string());
    }
    return out;
}

void read_status(const top_options& options, reading& into) {
    into.problems = read_problems(options);
    const auto page = options.http.call("/cluster?expand=status");
    // A broker alone and earlier releases do not have the page.
    if (page && page->status == 404) return;
    if (page && page->status == 200)
        return add_cluster(base::json::value::parse(page->body).value_or(base::json::value()),
                           into);
    into.problems.emplace_back("GET /cluster failed, so only the tasks of this node are shown");
}

class screen {
  public:
    explicit screen(const top_options& options)
        : options_(options),
          is_live_(::isatty(STDOUT_FILENO) == 1 && !options.once && !options.json),
          keys_(is_live_) {}

    bool is_live() const { return is_live_; }

    // Waits for one interval. Returns false after q or a signal.
    bool wait() {
        const auto end = steady_clock::now() + options_.interval;
        while (!stop_requested() && steady_clock::now() < end) {
            if (keys_.wait_for_quit(milliseconds(20))) return false;
        }
        return !stop_requested();
    }

    // Returns false when the output is closed.
    bool show(const figures& what) {
        const auto columns = size_of_terminal().columns;
        // Erasing the rest of a full line would erase its last character.
        if (is_live_) return draw(table_of(what, {.colors = true, .columns = columns - 1}));
        if (options_.json) {
            to_.put(json_of(what));
        } else {
            to_.put(table_of(what, {.columns = columns}) + (options_.once ? "" : "\n"));
        }
        return to_.flush();
    }

    // Overwrites the screen with as many lines as fit.
    bool draw(const std::string& text) {
        const auto rows = size_of_terminal().rows;
        std::istringstream lines(text);
        std::string line;
        to_.put("\x1b[H");
        for (std::size_t row = 2; row < rows && std::getline(lines, line); ++row)
            to_.put(line + "\x1b[K\n");
        to_.put("Press q to quit.\x1b[K\n\x1b[J");
        return to_.flush();
    }

  private:
    const top_options& options_;
    bool is_live_;
    keyboard keys_;
    output to_{STDOUT_FILENO};
};

int show_all(const top_options& options, reading before) {
    screen screen(options);
    if (screen.is_live()) {
        read_status(options, before);
        screen.show(figures_of(before, nullptr));
    }
    while (screen.wait()) {
        auto now = read(options);
        if (!now) {
            // On a terminal, wait for the pipeline to restart.
            if (!screen.is_live()) return fail("top", now.error());
            if (!screen.draw(now.error())) return exit_ok;
            continue;
        }
        read_status(options, *now);
        if (!screen.show(figures_of(*now, &before))) return exit_ok;
        if (options.once) return exit_ok;
        before = std::move(*now);
    }
    return exit_ok;
}

}  // namespace

int run_top(const arguments& given) {
    top_options options;
    if (const auto ended = parse_top(given, options)) return *ended;
    if (!options.http.prepare()) return exit_usage;
    std::signal(SIGPIPE, SIG_IGN);
    watch_stop_signals();
    auto first = read(options);
    if (!first) return fail("top", first.error());
    return show_all(options, std::move(*first));
}

}  // namespace weir::cli::verbs
