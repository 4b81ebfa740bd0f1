#include "connectors/prometheus/prometheus_source.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "base/time/clock.hpp"

namespace weir::connectors::prometheus {

namespace {

constexpr std::array own_options = {
    sdk::option{.name = "targets",
                .type = WEIR_OPTION_LIST,
                .required = true,
                .text = "Targets to scrape: \"host:9100\" as in Prometheus' static_configs, or a "
                        "URL. The default scheme is http and the default path is /metrics.",
                .content = WEIR_OPTION_ADDRESS},
    sdk::option{.name = "interval",
                .type = WEIR_OPTION_DURATION,
                .initial = "15s",
                .valid = "10..86400000",
                .text = "Time between scrapes. Scrapes start at multiples of this interval."},
    sdk::option{.name = "timeout",
                .type = WEIR_OPTION_DURATION,
                .initial = "10s",
                .valid = "1..",
                .text = "Maximum duration of a scrape, limited to interval."},
    sdk::option{.name = "per",
                .initial = "sample",
                .valid = "sample|family",
                .text = "Whether a record holds one sample or one metric family. A family too "
                        "large for one record is split."},
    sdk::option{.name = "non_finite",
                .initial = "null",
                .valid = "null|number",
                .text =
                    "How NaN and infinite values are written. null: value is null and the field "
                    "non_finite names it; number: in value, which makes them strings in JSON."},
    sdk::option{.name = "body_max",
                .type = WEIR_OPTION_BYTES,
                .initial = "16MiB",
                .valid = "1..1073741824",
                .text = "Maximum size of a response; a larger one fails the scrape."},
    sdk::option{.name = "samples_max",
                .type = WEIR_OPTION_INTEGER,
                .initial = "1000000",
                .valid = "1..",
                .text = "Maximum number of samples per scrape; exceeding it fails the scrape."},
    sdk::option{.name = "labels_max",
                .type = WEIR_OPTION_INTEGER,
                .initial = "64",
                .valid = "1..1000",
                .text = "Maximum number of labels per sample; a sample with more is skipped."},
};

constexpr auto all_options = http::joined(own_options, http::access_option_table);

// Of a topic whose largest record is not known.
constexpr std::size_t record_bytes_assumed = 900'000;

// Of "host:port/path".
std::optional<std::string> problem_of_place(std::string_view text) {
    const auto place = text.substr(0, text.find('/'));
    if (text.find('@') != std::string_view::npos)
        return "contains a user name; use auth.user and auth.password, or a URL with http://";
    if (text.find(',') != std::string_view::npos)
        return "contains a comma; write several targets as a list: [\"a:9100\", \"b:9100\"]";
    if (place == "http" || place == "https" || place == "http:" || place == "https:")
        return "has a scheme without ://";
    const bool has_colons = place.find(':') != place.rfind(':');
    if (has_colons && !place.starts_with('['))
        return "has more than one ':'; put an IPv6 address in brackets: \"[::1]:9100\"";
    return std::nullopt;
}

std::string instance_of(const http::url& of) {
    const bool is_ipv6 = of.host.find(':') != std::string::npos;
    return (is_ipv6 ? "[" + of.host + "]" : of.host) + ":" + of.port;
}

std::string invalid_lines_of(const exposition& parsed) {
    if (parsed.invalid_lines == 0) return {};
    return "skips " + std::to_string(parsed.invalid_lines) + " invalid line(s); " +
           parsed.first_invalid_line;
}

}  // namespace

std::span<const sdk::option> option_table() {
    return all_options;
}

std::expected<http::url, std::string> parse_target(std::string_view text) {
    const bool has_scheme = text.find("://") < text.find_first_of("/?");
    if (!has_scheme) {
        if (const auto wrong = problem_of_place(text.substr(0, text.find('?'))))
            return std::unexpected(*wrong);
    }
    auto parsed = http::parse_url(has_scheme ? std::string(text) : "http://" + std::string(text));
    if (parsed && parsed->target == "/") parsed->target = "/metrics";
    return parsed;
}

source_options read_options(const sdk::settings& given, const http::report_function& report) {
    source_options out;
    for (const auto& text : given.list("targets")) {
        auto parsed = parse_target(text);
        if (parsed) {
            out.targets.push_back(std::move(*parsed));
            continue;
        }
        const auto shown = text.substr(text.rfind('@') + 1);  // without a password
        report("targets", "\"" + shown + "\" " + parsed.error());
    }
    if (given.list("targets").empty()) report("targets", "must list at least one target");
    if (out.targets.size() > 10'000) report("targets", "must not list more than 10000 targets");
    out.interval_ms = std::max<std::int64_t>(given.integer("interval"), 1);
    out.by_family = given.text("per") == "family";
    if (given.text("non_finite") == "number") out.non_finite = non_finite_style::number;
    out.limits.skips_invalid_lines = true;
    const auto record_bytes = given.record_bytes_max();
    out.record_bytes_max = record_bytes == 0 ? record_bytes_assumed : record_bytes;
    out.limits.samples_max = static_cast<std::size_t>(given.integer("samples_max"));
    out.limits.labels_max = static_cast<std::size_t>(given.integer("labels_max"));
    out.client = http::read_client(given, report);
    out.client.request_ms = std::min(given.integer("timeout"), out.interval_ms);
    out.client.connect_ms = std::min(out.client.connect_ms, out.client.request_ms);
    out.client.body_bytes_max = static_cast<std::size_t>(given.integer("body_max"));
    const auto auth = http::read_auth(given, report);
    if (auth.kind == http::auth_kind::oauth2)
        report("auth.type", "must be none, basic or bearer for this source");
    if (auth.kind == http::auth_kind::basic)
        out.authorization = http::basic_credentials(auth.user, auth.password);
    if (auth.kind == http::auth_kind::bearer) out.authorization = "Bearer " + auth.token;
    return out;
}

sdk::outcome prometheus_source::create(const sdk::host& host, const sdk::settings& given,
                                       std::span<const weir_position>,
                                       std::unique_ptr<sdk::source>& task) {
    std::string problems;
    auto options = read_options(given, [&](std::string_view option, const std::string& reason) {
        problems += (problems.empty() ? "" : "; ") + std::string(option) + ": " + reason;
    });
    if (!problems.empty()) return sdk::fatal(problems);
    auto over = http::client::make(options.client);
    if (!over) return sdk::fatal(over.error());
    http::log_proxies(host, options.client, options.targets);
    task = std::make_unique<prometheus_source>(host, std::move(options), std::move(*over));
    return sdk::ok();
}

void prometheus_source::check(const sdk::settings& given, bool, sdk::problems& found) {
    // A target that is away is a sample of `up`, not an error of the configuration.
    (void)read_options(given, [&](std::string_view option, const std::string& reason) {
        found.add(option, reason);
    });
}

prometheus_source::prometheus_source(const sdk::host& host, source_options options,
                                     std::unique_ptr<http::client> over)
    : host_(host),
      options_(std::move(options)),
      client_(std::move(over)),
      records_(options_.by_family, options_.record_bytes_max, options_.non_finite) {
    for (const auto& each : options_.targets) {
        auto& made = targets_.emplace_back();
        made.name = each.shown();
        made.instance = instance_of(each);
    }
}

void prometheus_source::request_stop() {
    is_stopped_ = true;
    client_->interrupt();
}

void prometheus_source::begin_scrapes(std::int64_t now_unix_ms) {
    for (std::size_t index = 0; index < targets_.size(); ++index) {
        auto& target = targets_[index];
        if (target.is_scraping) continue;  // its time is not over yet
        http::request out;
        out.id = index;
        out.method = "GET";
        out.to = options_.targets[index];
        out.headers.emplace_back(
            "Accept", "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5");
        const auto& user = options_.targets[index].user;
        if (!user.empty()) {
            out.headers.emplace_back(
                "Authorization", http::basic_credentials(user, options_.targets[index].password));
        } else if (!options_.authorization.empty()) {
            out.headers.emplace_back("Authorization", options_.authorization);
        }
        target.is_scraping = true;
        target.began_ms = now_unix_ms;
        client_->start(std::move(out));
    }
}

// Why the scrape did not work; empty when it did.
std::string prometheus_source::problem_of(const http::answer& given, target_state& target) {
    if (!given.failure.empty()) return given.failure;
    if (given.status != 200) {
        const auto note = given.note.empty() ? std::string() : " (" + given.note + ")";
        return "HTTP " + std::to_string(given.status) + note;
    }
    if (given.is_cut) return "the response is larger than body_max";
    const bool is_openmetrics =
        given.content_type.find("application/openmetrics-text") != std::string::npos;
    target.body = given.body;
    const auto parsed =
        parse_exposition(target.body, is_openmetrics, options_.limits, target.parsed);
    return parsed ? std::string() : parsed.error();
}

void prometheus_source::take(const http::answer& given) {
    if (given.id >= targets_.size()) return;
    auto& target = targets_[given.id];
    target.is_scraping = false;
    const auto before = std::exchange(target.problem, problem_of(given, target));
    const scrape_origin from = {target.name, target.instance, target.began_ms};
    const bool is_up = target.problem.empty();
    if (before.empty() && !is_up) host_.warn(target.name + ": " + target.problem);
    if (!before.empty() && is_up) host_.info(target.name + " is up again");
    const auto invalid_before =
        std::exchange(target.invalid, is_up ? invalid_lines_of(target.parsed) : "");
    if (invalid_before.empty() && !target.invalid.empty())
        host_.warn(target.name + ": " + target.invalid);
    if (before != target.problem || invalid_before != target.invalid) report_problems();
    if (is_up) add_records(target, from);
    records_.add_up(is_up, from);
}

void prometheus_source::report_problems() {
    std::string first;
    std::size_t down = 0;
    for (const auto& each : targets_) {
        if (!each.problem.empty() && down++ == 0) first = each.name + ": " + each.problem;
    }
    for (const auto& each : targets_) {
        if (first.empty() && !each.invalid.empty()) first = each.name + ": " + each.invalid;
    }
    host_.set_problem(down > 1 ? first + "; " + std::to_string(down) + " targets are down" : first);
}

void prometheus_source::add_records(target_state& target, const scrape_origin& from) {
    const auto left_out = records_.add(target.parsed, from);
    left_out_ += static_cast<double>(left_out);
    if (std::exchange(target.left_out, left_out) == left_out) return;
    host_.counter("weir_prometheus_source_left_out_samples_total",
                  "Samples skipped because they exceed record_bytes_max.", left_out_);
    if (left_out == 0) return;
    host_.warn(target.name + ": " + std::to_string(left_out) +
               " samples were skipped because each exceeds record_bytes_max");
}

sdk::outcome prometheus_source::poll(std::chrono::milliseconds timeout, sdk::source_batch& into) {
    records_.clear();
    const auto deadline = base::steady_ms() + timeout.count();
    const auto interval = options_.interval_ms;
    while (records_.records().empty() && !is_stopped_) {
        const auto wall = base::wall_ms();
        if (wall >= next_ms_ || next_ms_ - wall > interval) {
            // Also when the clock went back.
            if (next_ms_ != 0 && wall >= next_ms_) begin_scrapes(wall);
            next_ms_ = (wall / interval + 1) * interval;
        }
        const auto left = std::min(deadline - base::steady_ms(), next_ms_ - base::wall_ms());
        for (const auto& each : client_->wait(std::max<std::int64_t>(left, 0)))
            take(each);
        if (base::steady_ms() >= deadline) break;
    }
    into.records = records_.records();
    into.drained = true;
    return sdk::ok();
}

}  // namespace weir::connectors::prometheus
