#include "connect/configs/migration/import.hpp"

#include <fmt/format.h>

#include "base/log_hiding.hpp"
#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "config/toml_text.hpp"
#include "connect/configs/masking.hpp"
#include "connect/configs/migration/references.hpp"
#include "connect/configs/migration/substitutes.hpp"
#include "connect/configs/migration/takeover.hpp"
#include "connect/configs/migration/worker_file.hpp"
#include "connect/configs/secret_variables.hpp"
#include "connect/configs/step_keys.hpp"
#include "connect/configs/table_draft.hpp"

namespace weir::connect::migration {
namespace {

// Stands for a reference that has no value on this machine. It fits most types of options.
constexpr const char* stand_in = "1";
// Each section is checked as a file of this name and its number.
constexpr std::string_view section_file = "table ";

// Adapts a message of the REST API, where Weir's options have a prefix.
std::string for_file(std::string text) {
    for (auto at = text.find(" weir."); at != text.npos; at = text.find(" weir.", at + 1)) {
        if (base::is_lower(text[at + 1 + configs::own_prefix.size()]))
            text.erase(at + 1, configs::own_prefix.size());
    }
    if (text.starts_with("there is no transform"))
        text += " (Weir loads no Java classes: use other steps, or a [transform.NAME] with SQL)";
    return text;
}

// Any option of an unknown class may be a secret, such as the key of an encrypting transform.
void strip_foreign_steps(config::document_value& table, const pipeline::reading_options& options) {
    for (auto& entry : table.entries) {
        for (auto& step : entry.value.items) {
            const auto* type = config::find_entry(step, "type");
            if (type == nullptr || !type->value.text.contains('.')) continue;
            const auto& name = type->value.text;
            if (configs::matches_any("io.debezium.*|io.confluent.connect.transforms.*", name))
                continue;
            if (configs::find_step(name, options) == nullptr) step.entries.resize(1);
        }
    }
}

class importer {
  public:
    importer(const import_request& request, const pipeline::reading_options& options)
        : request_(request),
          options_(options),
          secrets_(options.connectors),
          sections_(request.connectors.size() + 1) {
        sources_.environment = [this](const std::string& name) { return variable(name); };
        sources_.file = [this](const std::string& path) {
            const auto found = config::substitute("${file:" + path + "}", options_.external);
            return found ? found->text : stand_in;
        };
    }

    imported_pipeline run() {
        add_cluster(sections_.front());
        for (auto* next = sections_.data(); const auto& each : request_.connectors)
            add_connector(each, *++next);
        check();
        // Without this table, the connectors would write to an embedded broker.
        const bool lacks_cluster = sections_.front().is_disabled;
        imported_pipeline out{.text = "# Written by `weir import`.\n",
                              .secrets = secrets_.values()};
        for (const auto& each : secrets_.notes()) {
            out.text += comment_line("note: " + each);
            out.report += "note: " + each + "\n";
        }
        hidden_ = config::hidden_texts(std::move(hidden_));
        for (auto& each : sections_) {
            for (auto& comment : each.comments) {
                comment.reason = base::without_texts(for_file(comment.reason), hidden_);
                if (comment.place == error_label) out.has_errors = true;
            }
            if (lacks_cluster) each.is_disabled = true;
            out.text += each.text();
            out.report += each.report();
        }
        return out;
    }

  private:
    std::optional<std::string> variable(const std::string& name) const {
        for (const auto& each : secrets_.values()) {
            if (each.first == name) return each.second;
        }
        return unset_.contains(name) ? stand_in : options_.external.environment(name);
    }

    bool is_unresolved(std::string_view text) const {
        return !configs::find_references(text).empty() &&
               !config::substitute(text, options_.external);
    }

    void resolve_references(section& of) {
        rewrite_references(of, request_.worker);
        for (const auto& [key, text] : of.given) {
            for (const auto [begin, size] : configs::find_references(text)) {
                const auto reference = text.substr(begin, size);
                if (const auto found = config::substitute(reference, options_.external)) {
                    configs::add_with_items(found->text, hidden_);
                    continue;
                }
                const auto name = reference.find(':') + 1;
                unset_.insert(reference.substr(name, size - name - 1));
                of.comment(note_label, key,
                           reference + " has no value here; `weir check` and `weir run` need it");
            }
        }
    }

    void add_cluster(section& cluster) {
        cluster.header = cluster.prefix = "kafka";
        cluster.given = request_.worker;
        if (request_.connectors.size() == 1) take_overrides(request_.connectors[0].config, cluster);
        resolve_references(cluster);
        std::string_view bootstrap = request_.bootstrap;
        if (bootstrap.empty()) bootstrap = cluster.value("bootstrap.servers");
        if (bootstrap.empty() && !request_.is_running && cluster.given.empty()) {
            cluster.header = cluster.prefix = "broker";
            cluster.set("listen", "127.0.0.1:9092");
            return cluster.comment(note_label, "",
                                   "assumed Weir's embedded broker; to keep your Kafka cluster, "
                                   "import with --worker or --bootstrap");
        }
        cluster.set("bootstrap", bootstrap.empty() ? "localhost:9092" : bootstrap);
        if (bootstrap.empty()) {
            cluster.comment(
                note_label, "bootstrap",
                "assumed localhost:9092; name the cluster with --worker or --bootstrap");
        }
        translate_worker(cluster);
        secrets_.replace(cluster.header, cluster.translated.table);
    }

    void add_connector(const saved_connector& saved, section& into) {
        const flat_config no_defaults;
        const configs::translation_context context{options_, no_defaults, sources_};
        auto& translated = into.translated;
        // The first pass finds the class, which decides what the worker contributes.
        translated = configs::translate(saved.config, context);
        const bool is_known = !translated.class_name.empty();
        const auto table = is_known ? table_of(translated.kind) : "connector";
        into.header = fmt::format("{}.{}", table, config::toml_key(saved.name));
        into.prefix = fmt::format("{}.{}", table, saved.name);
        if (!is_known) return refuse_class(saved, into);
        into.given = saved.config;
        if (!translated.class_name.starts_with(configs::own_prefix))
            inherit_from_worker(into, request_.worker);
        check_overrides(into, request_.connectors.size() == 1);
        substitute_settings(into, saved.debezium_version, options_);
        resolve_references(into);
        translated = configs::translate(into.given, context);
        for (const auto& each : translated.errors)
            into.comment(error_label, each.key, each.reason);
        for (const auto& each : translated.warnings)
            add_warning(into, each.key, each.reason);
        if (!saved.is_named) {
            into.comment(note_label, "",
                         "has the name of its file; to continue at a connector's offsets, it needs "
                         "that connector's name");
        }
        if (!names_.insert(saved.name).second)
            into.comment(error_label, "", "another connector has this name; rename one of them");
        strip_foreign_steps(translated.table, options_);
        secrets_.replace(into.header, translated.table);
        plan_takeover(into, saved, request_.worker);
    }

    static void refuse_class(const saved_connector& saved, section& into) {
        auto reason = into.translated.errors.front().reason;
        if (reason.starts_with("Failed to find")) {
            reason = fmt::format(
                "Weir has no counterpart of {:.200}; keep this connector in Connect, or choose "
                "one from `weir plugins`",
                configs::trimmed_value(saved.config, configs::class_key));
        }
        into.comment(error_label, configs::class_key, reason);
    }

    static void add_warning(section& of, const std::string& key, std::string_view reason) {
        const bool is_dropped = reason.starts_with("has no effect");
        if (is_dropped && reason.contains(": ")) reason.remove_prefix(reason.find(": ") + 2);
        of.comment(is_dropped ? dropped_label : note_label, key, reason);
    }

    // Reads the tables as `weir check` will. Disabled ones take part, so that all errors show.
    void check() {
        std::vector<pipeline::pipeline_file> files(sections_.size());
        for (std::size_t index = 0; const auto& each : sections_) {
            auto& file = files[index];
            file.name = fmt::format("{}{}", section_file, index++);
            file.sources = sources_;
            if (each.translated.table.entries.empty() || !checked_.insert(each.header).second)
                continue;
            file.text =
                fmt::format("[{}]\n{}", each.header, config::toml_lines(each.translated.table));
        }
        const auto read = pipeline::read_pipeline(pipeline::read_files(files), options_);
        hidden_.insert(hidden_.end(), read.secrets.begin(), read.secrets.end());
        for (const auto& each : read.errors)
            add_problem(each, true);
        for (const auto& each : read.warnings)
            add_problem(each, false);
    }

    void add_problem(const config::problem& found, bool is_error) {
        std::string_view place = found.place;
        if (place.starts_with(section_file)) place.remove_prefix(section_file.size());
        const auto index = base::take_number<std::size_t>(place).value_or(0);
        auto& of = sections_[index < sections_.size() ? index : 0];
        auto option = found.key;
        if (option.starts_with(of.prefix)) option.erase(0, of.prefix.size() + 1);
        const auto key = option.empty() ? option : of.translated.key_of(option);
        // A problem of the stand-in says nothing about the real value.
        if (is_unresolved(of.value(key)) && !found.reason.contains("not supported")) return;
        if (is_error) return of.comment(error_label, key, found.reason);
        // It is usual that other programs write the topics of Connect's sinks.
        if (found.reason.starts_with("no source of this pipeline")) return;
        add_warning(of, key, found.reason);
        if (!found.reason.starts_with("has no effect")) return;
        std::erase_if(of.translated.table.entries,
                      [&](const auto& each) { return each.key == option; });
    }

    const import_request& request_;
    const pipeline::reading_options& options_;
    config::substitution_sources sources_;  // with the secrets and the stand-in
    configs::secret_variables secrets_;
    std::vector<section> sections_;  // the cluster, then the connectors
    std::set<std::string> names_;
    std::set<std::string> checked_;  // headers
    std::set<std::string> unset_;    // variables
    std::vector<std::string> hidden_;
};

}  // namespace

imported_pipeline import_pipeline(const import_request& request,
                                  const pipeline::reading_options& options) {
    return importer(request, options).run();
}

}  // namespace weir::connect::migration
