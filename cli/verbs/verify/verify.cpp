// weir verify and weir cutover: calls the verify() of a sink's connector, and prints what it
// reports.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <map>
#include <thread>

#include "base/json/value.hpp"
#include "base/text/lists.hpp"
#include "base/time/clock.hpp"
#include "cli/client/command.hpp"
#include "cli/client/http_port.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/stored_connectors.hpp"
#include "cli/client/text_form.hpp"
#include "cli/verbs/verbs.hpp"
#include "cli/verbs/verify/input_mark.hpp"
#include "cli/verbs/verify/sink_lineage.hpp"
#include "config/units.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connect/sdk/outcome.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::cli::verbs {
namespace {

struct verify_options {
    std::string sink;
    std::string file;
    std::string bootstrap;
    std::int64_t wait_ms = 0;
    std::int64_t limit = 10'000;
    bool json = false;
    bool is_cutover = false;

    std::string_view verb() const { return is_cutover ? "cutover" : "verify"; }
};

// As in diff(1), 1 means only that there are differences.
int cannot_verify(const verify_options& options, std::string_view problem) {
    fail(options.verb(), problem);
    return exit_usage;
}

std::optional<int> parse_verify(const arguments& given, verify_options& into) {
    std::string wait = "1m";
    const verb_title cutover_title{
        "weir cutover",
        "After writes to the source have stopped: waits until the sink's copy has everything, sets "
        "its sequences, and compares it. Exits with 0 only if it is safe to switch to the copy."};
    const verb_title title{
        "weir verify",
        "Compares the tables that a sink writes with those of its source, and lists the rows that "
        "differ. Exits with 1 if there are any, and with 2 if the comparison is incomplete."};
    const std::initializer_list<verb_option> table = {
        {"sink", &into.sink, "The name of a sink of type postgres or iceberg", "SINK"},
        {"pipeline", &into.file, "The pipeline's file or directory", "FILE|DIR", "weir.toml"},
        {"--file", &into.file, "The same as the argument FILE", "FILE", "weir.toml", {"pipeline"}},
        {"--bootstrap,--bootstrap-server", &into.bootstrap, "HOST:PORT of a broker", "ADDRESS",
         "that of the pipeline"},
        {"--wait", &wait, "Longest wait for the sink to catch up", "DURATION", wait},
        {"--limit", &into.limit, "Most rows to list per table; 0 lists all", "N", "10000"},
        {"--json", &into.json, "Print one JSON object per line"},
    };
    if (const auto ended = parse_options(given, into.is_cutover ? cutover_title : title, table))
        return ended;
    into.wait_ms = config::parse_duration(wait).value_or(0);
    if (into.wait_ms <= 0 || into.wait_ms > INT32_MAX)
        return cannot_verify(into,
                             fmt::format("--wait: '{}' is not a duration, such as 30s", wait));
    std::error_code ignored;
    const auto exists = [&](const auto& path) { return std::filesystem::exists(path, ignored); };
    if (!into.file.empty() && !exists(into.file) && exists(into.sink))
        std::swap(into.sink, into.file);
    if (into.file.empty()) into.file = default_pipeline();
    if (!into.file.empty()) return std::nullopt;
    return cannot_verify(into, "this directory has no weir.toml; name the pipeline with --file");
}

std::string finding_line(const base::json::value& finding) {
    const auto kind = finding["kind"].string();
    std::string out(finding["table"].string());
    if (!out.empty()) out += ": ";
    if (kind == "summary") {
        const auto count = [&](const char* name) { return finding[name].integer().value_or(0); };
        out +=
            fmt::format("{} row{}, {} difference{}", count("rows"), count("rows") == 1 ? "" : "s",
                        count("differences"), count("differences") == 1 ? "" : "s");
        return count("undecided") == 0 ? out
                                       : fmt::format("{}, {} undecided", out, count("undecided"));
    }
    if (finding["message"].is_string())
        return fmt::format("{}{}: {}", out, kind, finding["message"].string());
    out += fmt::format("{} {}", kind, finding["row"].string());
    out += base::join(finding["key"].members(), ", ", [](const auto& each) {
        return fmt::format("{}={}", each.name,
                           each.content.is_null() ? "NULL" : each.content.string());
    });
    if (const auto count = finding["count"].integer()) out += fmt::format(" ({} times)", *count);
    if (!finding["columns"].is_array()) return out;
    return out + ": " + base::join(finding["columns"].items(), ", ", [](const auto& each) {
               return each.string();
           });
}

void print_finding(const verify_options& options, const base::json::value& finding) {
    fmt::print("{}\n",
               options.json ? terminal_json(finding.dump()) : escaped(finding_line(finding)));
    std::fflush(stdout);
}

cluster_access access_of(const verify_options& options, const connect::pipeline::pipeline& of) {
    return {options.bootstrap.empty() ? bootstrap_of(of) : options.bootstrap, of.client_settings};
}

const connect::pipeline::component* find_sink(const std::string& name,
                                              const connect::pipeline::pipeline& in) {
    for (const auto& each : in.components) {
        if (each.kind != connect::pipeline::component_kind::sink) continue;
        if (each.name == name || "sink." + each.name == name) return &each;
    }
    return nullptr;
}

// Whether the sink or one of its sources may have been created by REST.
bool needs_stored_connectors(const std::string& name, const connect::pipeline::pipeline& file) {
    const auto* sink = find_sink(name, file);
    if (sink == nullptr || has_config_topic(file)) return true;
    const auto lineage = lineage_of(*sink, file);
    return lineage.around.sources.empty() && lineage.captures.empty();
}

// The host's side of weir_verifier.
class verify_host {
  public:
    verify_host(const verify_options& options, const connect::pipeline::reading& read,
                const connect::pipeline::component& sink, const sink_lineage& lineage,
                const pipeline_loader& loader)
        : options_(options),
          lineage_(lineage),
          loader_(loader),
          secrets_(read.secrets),
          components_(read.result.components),
          cluster_(access_of(options, read.result)),
          mark_(cluster_, sink) {}

    int run(const weir_sink& connector, const weir_settings& settings) {
        const weir_verifier services = {.size = sizeof(weir_verifier),
                                        .wait_ms = static_cast<std::uint32_t>(options_.wait_ms),
                                        .rows_max = static_cast<std::uint64_t>(options_.limit),
                                        .context = this,
                                        .report = report,
                                        .mark_input = mark_input,
                                        .reached_mark = reached_mark,
                                        .read_positions = read_positions,
                                        .open_tables = open_tables};
        settings_ = &settings;
        services_ = &services;
        weir_error error = {.size = sizeof(weir_error)};
        if (connector.verify(&settings, &services, &error) != WEIR_OK) {
            const auto size = std::min<std::size_t>(error.text_size, sizeof(error.text));
            fail(options_.verb(), config::without_secrets({error.text, size}, secrets_));
            is_incomplete_ = true;
        }
        for (const auto& each : readers_)
            each.destroy(each.context);
        if (has_differences_) return exit_failed;
        return is_incomplete_ ? exit_usage : exit_ok;
    }

    // The number of findings of each kind that makes the run fail.
    const std::map<std::string, std::size_t>& failures() const { return failures_; }

  private:
    static void report(void* context, weir_text json) {
        auto& self = *static_cast<verify_host*>(context);
        auto finding = base::json::value::parse(sdk::view(json)).value_or(base::json::value());
        const std::string kind(finding["kind"].string());
        const bool differs = kind == "missing" || kind == "extra" || kind == "different";
        if (differs || kind == "incomplete") ++self.failures_[kind];
        self.has_differences_ |= differs;
        self.is_incomplete_ |= kind == "incomplete" || kind.empty();
        if (const std::string message(finding["message"].string()); !message.empty())
            finding.set("message", config::without_secrets(message, self.secrets_));
        print_finding(self.options_, finding);
    }

    // The sink's topics have all results of the source's changes only after this.
    text_result<void> wait_for_views() const {
        const auto until_ms = base::steady_ms() + options_.wait_ms;
        for (const auto* view : lineage_.views) {
            input_mark mark(cluster_, *view);
            if (auto set = mark.set(); !set) return set;
            for (;; std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
                const auto reached = mark.is_reached_by_group();
                if (!reached) return std::unexpected(reached.error());
                if (*reached) break;
                if (base::steady_ms() >= until_ms)
                    return std::unexpected("transform " + view->name +
                                           " has not caught up; see `weir top`, or raise --wait");
            }
        }
        return {};
    }

    static weir_status mark_input(void* context, weir_error* error) {
        auto& self = *static_cast<verify_host*>(context);
        auto set = self.wait_for_views();
        if (set) set = self.mark_.set();
        return set ? WEIR_OK : sdk::detail::give(sdk::fatal(set.error()), error);
    }

    static weir_status reached_mark(void* context, const weir_partition* partitions,
                                    std::uint64_t count, weir_error* error) {
        const auto reached =
            static_cast<verify_host*>(context)->mark_.is_reached({partitions, count});
        if (!reached) return sdk::detail::give(sdk::fatal(reached.error()), error);
        return *reached ? WEIR_OK : WEIR_RETRY;
    }

    static std::uint64_t read_positions(void* context, weir_text source,
                                        const weir_position** positions) {
        auto& self = *static_cast<verify_host*>(context);
        connect::kafka::client_options client = {.settings = self.cluster_.settings};
        client.settings.emplace_back("bootstrap.servers", self.cluster_.bootstrap);
        std::string name;
        for (const auto& each : self.components_) {
            if (connect::plugin::plain_name(each.state_name()) == sdk::view(source))
                name = each.state_name();
        }
        auto found = connect::stores::read_positions({.client = std::move(client),
                                                      .component = std::move(name),
                                                      .timeout = std::chrono::seconds(5)});
        if (!found) return 0;
        self.positions_ = std::move(*found);
        self.position_views_.clear();
        for (const auto& [partition, offset] : self.positions_)
            self.position_views_.push_back({sdk::text(partition), sdk::text(offset)});
        *positions = self.position_views_.data();
        return self.position_views_.size();
    }

    static weir_status open_tables(void* context, const weir_table_reader* const** readers,
                                   std::uint64_t* count, weir_error* error) {
        auto& self = *static_cast<verify_host*>(context);
        self.reader_views_.clear();
        for (const auto* each : self.lineage_.captures) {
            const auto* found =
                self.loader_.connectors().find(connect::plugin::connector_kind::source, each->type);
            const auto open = found == nullptr
                                  ? nullptr
                                  : connect::worker::source_table(*found->table).open_tables;
            if (open == nullptr) continue;
            weir_table_reader reader = {.size = sizeof(weir_table_reader)};
            auto status = WEIR_OK;
            each->settings.with_abi({}, [&](const weir_settings& source) {
                status = open(&source, self.settings_, self.services_, &reader, error);
            });
            if (status != WEIR_OK) return status;
            self.reader_views_.push_back(&self.readers_.emplace_back(reader));
        }
        *readers = self.reader_views_.data();
        *count = self.reader_views_.size();
        return WEIR_OK;
    }

    const verify_options& options_;
    const sink_lineage& lineage_;
    const pipeline_loader& loader_;
    const weir_settings* settings_ = nullptr;  // of the sink, during run()
    const weir_verifier* services_ = nullptr;  // during run()
    std::deque<weir_table_reader> readers_;
    std::vector<const weir_table_reader*> reader_views_;
    const std::vector<std::string>& secrets_;
    const std::vector<connect::pipeline::component>& components_;
    cluster_access cluster_;
    input_mark mark_;
    connect::stores::positions positions_;
    std::vector<weir_position> position_views_;
    std::map<std::string, std::size_t> failures_;
    bool has_differences_ = false;
    bool is_incomplete_ = false;
};

// The problem of a running component often explains the findings. Prints nothing if Weir is down.
void print_problems(const verify_options& options, const connect::pipeline::reading& read,
                    const std::vector<std::string>& components) {
    const auto is_of_port = [](const auto& each) { return each.key.starts_with("node.http"); };
    if (read.result.http.empty() || std::ranges::any_of(read.errors, is_of_port)) return;
    http_port http;
    http.use_file(options.file, {});
    if (!http.prepare()) return;
    for (const auto& name : components) {
        const auto page = http.call(connector_path(name) + "/status");
        if (!page) return;
        const auto status = base::json::value::parse(page->body).value_or(base::json::value());
        for (const auto& task : status["tasks"].items()) {
            auto text = task["trace"].string();
            if (text.empty() && task["state"].string() == "PAUSED") text = "it is paused";
            if (text.empty()) continue;
            const auto note = base::json::value::object(
                {{"kind", "note"}, {"message", fmt::format("{}: {}", name, text)}});
            print_finding(options, note);
        }
    }
}

// The notes of a large schema can hide the few findings that decide.
void print_verdict(const verify_options& options, bool is_safe,
                   const std::map<std::string, std::size_t>& failures) {
    std::string message = is_safe
                              ? "It is safe to switch to the copy. Stop or remove the sink first."
                              : "It is not safe to switch to the copy.";
    const auto count = [](const auto& each) {
        return fmt::format("{} `{}`", each.second, each.first);
    };
    if (!failures.empty())
        message += " See the findings above: " + base::join(failures, ", ", count) + ".";
    const auto line =
        base::json::value::object({{"kind", "verdict"}, {"safe", is_safe}, {"message", message}});
    fmt::print("{}\n", options.json ? line.dump() : message);
}

int compare(const arguments& given, verify_options options) {
    if (const auto ended = parse_verify(given, options)) return *ended;
    pipeline_loader loader(options.file);
    auto read = loader.load(false);
    if (!has_valid_access(read)) return exit_usage;
    if (needs_stored_connectors(options.sink, read.result)) {
        const auto added = add_stored_connectors(loader, access_of(options, read.result), read);
        if (!added) fail(options.verb(), added.error());
    }
    const auto& all = read.result.components;
    const auto* sink = find_sink(options.sink, read.result);
    if (sink == nullptr)
        return cannot_verify(options,
                             fmt::format("{} has no sink '{}'", options.file, options.sink));
    auto lineage = lineage_of(*sink, read.result);
    std::vector<std::string> keys = {"sink." + sink->name + "."};
    std::vector<std::string> components = {sink->name};
    for (const auto& each : all) {
        if (std::ranges::count(lineage.around.sources, &each.settings) == 0 &&
            std::ranges::count(lineage.captures, &each) == 0)
            continue;
        keys.push_back("source." + each.name + ".");
        components.push_back(each.name);
    }
    const auto* found = loader.connectors().find(connect::plugin::connector_kind::sink, sink->type);
    if (!has_valid(read, keys) || found == nullptr) return exit_usage;
    const auto connector = connect::worker::sink_table(*found->table);
    // Another plugin's verify() would not do the further steps.
    if (connector.verify == nullptr || (options.is_cutover && !sink->traits.keeps_tables))
        return cannot_verify(options,
                             fmt::format("a sink of type {} cannot be verified", sink->type));
    int code = exit_ok;
    if (options.is_cutover) lineage.settings.set_list(sdk::cutover_setting, {});
    std::map<std::string, std::size_t> failures;
    lineage.settings.with_abi(lineage.around, [&](const weir_settings& settings) {
        verify_host host(options, read, *sink, lineage, loader);
        code = host.run(connector, settings);
        failures = host.failures();
    });
    if (code != exit_ok) print_problems(options, read, components);
    if (options.is_cutover) print_verdict(options, code == exit_ok, failures);
    return code;
}

}  // namespace

int run_verify(const arguments& given) {
    return compare(given, {});
}

int run_cutover(const arguments& given) {
    return compare(given, {.is_cutover = true});
}

}  // namespace weir::cli::verbs
