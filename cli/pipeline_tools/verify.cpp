// weir verify: calls the verify() of a sink's connector, and prints what it reports.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "base/json/value.hpp"
#include "base/text/lists.hpp"
#include "cli/pipeline/loading.hpp"
#include "cli/pipeline_tools/command.hpp"
#include "cli/pipeline_tools/input_mark.hpp"
#include "cli/pipeline_tools/stored_connectors.hpp"
#include "cli/pipeline_tools/text_form.hpp"
#include "cli/pipeline_tools/verbs.hpp"
#include "config/units.hpp"
#include "connect/sdk/outcome.hpp"
#include "connect/worker/plugin_task.hpp"

namespace weir::cli::pipeline_tools {
namespace {

struct verify_options {
    std::string sink;
    std::string file;
    std::string bootstrap;
    std::int64_t wait_ms = 0;
    std::int64_t limit = 10'000;
    bool json = false;
};

// As in diff(1), 1 means only that there are differences.
int cannot_verify(std::string_view problem) {
    fail("verify", problem);
    return exit_usage;
}

std::optional<int> parse_verify(const arguments& given, verify_options& into) {
    std::string wait = "1m";
    const verb_title title{
        "weir verify",
        "Compares the tables that a sink writes with those of its source, and lists the rows that "
        "differ. Exits with 1 if there are any, and with 2 if the comparison is incomplete."};
    const std::initializer_list<verb_option> table = {
        {"sink", &into.sink, "The name of a sink of type postgres", "SINK"},
        {"pipeline", &into.file, "The pipeline's file or directory", "FILE|DIR", "weir.toml"},
        {"--file", &into.file, "The same as the argument FILE", "FILE", "weir.toml", {"pipeline"}},
        {"--bootstrap,--bootstrap-server", &into.bootstrap, "HOST:PORT of a broker", "ADDRESS",
         "that of the pipeline"},
        {"--wait", &wait, "Longest wait for the sink to catch up", "DURATION", wait},
        {"--limit", &into.limit, "Most rows to list per table; 0 lists all", "N", "10000"},
        {"--json", &into.json, "Print one JSON object per line"},
    };
    if (const auto ended = parse_options(given, title, table)) return ended;
    into.wait_ms = config::parse_duration(wait).value_or(0);
    if (into.wait_ms <= 0 || into.wait_ms > INT32_MAX)
        return cannot_verify(fmt::format("--wait: '{}' is not a duration, such as 30s", wait));
    std::error_code ignored;
    const auto exists = [&](const auto& path) { return std::filesystem::exists(path, ignored); };
    if (!into.file.empty() && !exists(into.file) && exists(into.sink))
        std::swap(into.sink, into.file);
    if (into.file.empty()) into.file = default_pipeline();
    if (!into.file.empty()) return std::nullopt;
    return cannot_verify("this directory has no weir.toml; name the pipeline with --file");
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
    return sink->type == "postgres" && surroundings_of(*sink, file).sources.empty();
}

// The host's side of weir_verifier.
class verify_host {
  public:
    verify_host(const verify_options& options, const connect::pipeline::reading& read,
                const connect::pipeline::component& sink)
        : options_(options),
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
                                        .read_positions = read_positions};
        weir_error error = {.size = sizeof(weir_error)};
        if (connector.verify(&settings, &services, &error) != WEIR_OK) {
            const auto size = std::min<std::size_t>(error.text_size, sizeof(error.text));
            fail("verify", config::without_secrets({error.text, size}, secrets_));
            is_incomplete_ = true;
        }
        if (has_differences_) return exit_failed;
        return is_incomplete_ ? exit_usage : exit_ok;
    }

  private:
    static void report(void* context, weir_text json) {
        auto& self = *static_cast<verify_host*>(context);
        auto finding = base::json::value::parse(sdk::view(json)).value_or(base::json::value());
        const std::string kind(finding["kind"].string());
        self.has_differences_ |= kind == "missing" || kind == "extra" || kind == "different";
        self.is_incomplete_ |= kind == "incomplete" || kind.empty();
        if (const std::string message(finding["message"].string()); !message.empty())
            finding.set("message", config::without_secrets(message, self.secrets_));
        fmt::print("{}\n", self.options_.json ? terminal_json(finding.dump())
                                              : escaped(finding_line(finding)));
        std::fflush(stdout);
    }

    static weir_status mark_input(void* context, weir_error* error) {
        const auto set = static_cast<verify_host*>(context)->mark_.set();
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

    const verify_options& options_;
    const std::vector<std::string>& secrets_;
    const std::vector<connect::pipeline::component>& components_;
    cluster_access cluster_;
    input_mark mark_;
    connect::stores::positions positions_;
    std::vector<weir_position> position_views_;
    bool has_differences_ = false;
    bool is_incomplete_ = false;
};

}  // namespace

int run_verify(const arguments& given) {
    verify_options options;
    if (const auto ended = parse_verify(given, options)) return *ended;
    pipeline_loader loader(options.file);
    auto read = loader.load(false);
    if (!has_valid_access(read)) return exit_usage;
    if (needs_stored_connectors(options.sink, read.result)) {
        const auto added = add_stored_connectors(loader, access_of(options, read.result), read);
        if (!added) fail("verify", added.error());
    }
    const auto& all = read.result.components;
    const auto* sink = find_sink(options.sink, read.result);
    if (sink == nullptr)
        return cannot_verify(fmt::format("{} has no sink '{}'", options.file, options.sink));
    const auto around = connect::pipeline::surroundings_of(*sink, read.result);
    std::vector<std::string> keys = {"sink." + sink->name + "."};
    for (const auto& each : all) {
        if (std::ranges::count(around.sources, &each.settings) > 0)
            keys.push_back("source." + each.name + ".");
    }
    const auto* found = loader.connectors().find(connect::plugin::connector_kind::sink, sink->type);
    if (!has_valid(read, keys) || found == nullptr) return exit_usage;
    const auto connector = connect::worker::sink_table(*found->table);
    if (connector.verify == nullptr)
        return cannot_verify(fmt::format("a sink of type {} cannot be verified", sink->type));
    int code = exit_ok;
    sink->settings.with_abi(around, [&](const weir_settings& settings) {
        code = verify_host(options, read, *sink).run(connector, settings);
    });
    return code;
}

}  // namespace weir::cli::pipeline_tools
