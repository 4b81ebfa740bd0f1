// The source's open_tables(): gives tables and rows to the verify() of a sink. Blocks.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connectors/mysql/server/charset_catalog.hpp"
#include "connectors/mysql/server/rival_watch.hpp"
#include "connectors/mysql/server/server_facts.hpp"
#include "connectors/mysql/snapshot/row_query.hpp"
#include "connectors/mysql/source/findings.hpp"
#include "connectors/mysql/source/resume.hpp"
#include "connectors/mysql/source/source.hpp"
#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/values/relation_of.hpp"
#include "connectors/mysql/verify/cutover_survey.hpp"
#include "connectors/mysql/verify/table_outline.hpp"

namespace weir::connectors::mysql {
namespace verify {
namespace {

class provided_tables final : public sdk::table_provider {
  public:
    using tree = base::json::value;

    provided_tables(source_settings settings, const sdk::settings& sink, const sdk::verifier& host)
        : settings_(std::move(settings)),
          host_(host),
          path_{settings_.events, cdc::steps_of(sink, settings_.component),
                cdc::steps_of(sink, "")},
          inputs_(sink.inputs()),
          views_(cdc::views_of(sink)),
          is_cutover_(sink.has(sdk::cutover_setting)) {}

    result<> open() {
        auto described =
            tree::object({{"source", settings_.component},
                          {"prefix", settings_.events.prefix + "."},
                          {"is_exact", settings_.events.format == cdc::event_format::exact}});
        if (may_be_read()) {
            auto done = connect_to_server();
            if (done) done = describe_tables(described);
            if (!done) return done;
        }
        description_ = described.dump();
        return {};
    }

    std::string_view description() const override { return description_; }

    sdk::outcome scan(std::size_t table, const sdk::row_visitor& visit) override {
        if (table >= scans_.size() || !scans_[table].query) return sdk::fatal("it cannot be read");
        const auto& query = *scans_[table].query;
        const auto& rules = scans_[table].cells;
        std::vector<cdc::cell> cells(query.definition().columns.size());
        std::vector<weir_text> texts(rules.size());
        arena memory;
        bool is_valid = true;
        const auto pass_row = [&](std::span<const std::string_view> row) {
            memory.clear();
            row_flaws flaws;
            is_valid = is_valid && query.read_cells(row, cells, memory, flaws);
            // The copy has substitutes for these characters, which must count as a difference.
            for (const auto index : flaws.lossy_columns)
                cells[index].data = memory.copy("\\x" + base::to_hex(row[index]));
            for (std::size_t index = 0; is_valid && index < rules.size(); ++index)
                texts[index] = sdk::text(rules[index].shown(cells[rules[index].column]));
            if (is_valid) visit(texts, 0);
            // Otherwise the session would end, and the other tables need it.
            return true;
        };
        if (const auto done = server_->for_each_row(query.sql({}, "", 0), pass_row); !done)
            return sdk::fatal(done.error().text);
        return is_valid ? sdk::ok() : sdk::fatal(unreadable_value_text);
    }

    sdk::outcome mark() override {
        auto facts = read_server_facts(*server_);
        if (!facts) return sdk::fatal(facts.error().text);
        if (!facts->can_see_binlog)
            return sdk::fatal("cannot read the end of the binlog; see `weir check --connect`");
        mark_ = std::move(*facts);
        return sdk::ok();
    }

    sdk::outcome reached_mark(bool& is_running) override {
        const auto stored = read_stored();
        if (!stored) return sdk::fatal(stored.error().text);
        if (has_passed_mark(stored->stream)) return sdk::ok();
        // The position stands still while the source reads a large transaction.
        const auto readers = server_->query(
            "SELECT 1 FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%' AND "
            "USER = " +
            quoted_text(settings_.login.user));
        if (!readers) return sdk::fatal(readers.error().text);
        is_running = !readers->empty();
        return sdk::retry("");
    }

  private:
    struct table_scan {
        std::optional<row_query> query = {};  // nothing: the table has an obstacle
        std::vector<cell_rule> cells = {};
    };

    bool may_be_read() const {
        const auto may_write = [&](const auto& inputs) {
            return cdc::may_write_input(settings_.events, inputs);
        };
        return cdc::has_router(path_.source_steps) || may_write(inputs_) ||
               std::ranges::any_of(views_, may_write, &cdc::view_text::inputs);
    }

    // A scan for open transactions may be silent for long, so the session has no timeout.
    result<> connect_to_server() {
        const auto stored = settings_.login.hosts.size() > 1 ? read_stored() : stored_positions();
        if (!stored) return pass(stored);
        const auto chosen = open_server(settings_.login, prefer_stored_server(stored->stream));
        if (!chosen) return pass(chosen);
        auto opened = session::open(settings_.login, (*chosen)->address(), std::chrono::seconds(0));
        if (!opened) return pass(opened);
        server_ = std::move(*opened);
        return {};
    }

    // Has no position if Weir is not running.
    result<stored_positions> read_stored() const {
        std::vector<weir_position> own;
        // Unlike a task, a verifier also gets the host's positions.
        for (const auto& each : host_.read_positions(settings_.component)) {
            const auto partition = tree::parse(sdk::view(each.partition)).value_or(tree());
            if (sdk::view(each.partition) == stream_partition || partition["table"].is_string())
                own.push_back(each);
        }
        return read_positions(own);
    }

    bool has_passed_mark(const position& stored) const {
        if (!stored.reached) return false;
        // MariaDB's numbers can go back, so its places are more exact.
        const bool has_places = mark_.is_mariadb && stored.server == mark_.identity();
        if (stored.by_gtid && mark_.has_gtids() && !has_places)
            return stored.reached->gtids.contains(mark_.end.gtids);
        return stored.server == mark_.identity() && stored.reached->place() >= mark_.end.place();
    }

    result<> describe_tables(tree& into) {
        const auto listed = list_tables(*server_);
        if (!listed) return pass(listed);
        // Column rules follow renamed tables and columns.
        const auto stored =
            settings_.has_column_rules() || is_cutover_ ? read_stored() : stored_positions();
        if (!stored) return pass(stored);
        const auto found = pattern_findings(*server_, settings_);
        if (!found) return pass(found);
        const auto hidden = std::ranges::find_if(*found, &finding::hides_tables);
        hidden_tables_ = hidden == found->end() ? "" : hidden->text;
        if (is_cutover_ && !hidden_tables_.empty())
            return fail(hidden_tables_ + " Or name the wanted tables in the option tables");
        if (is_cutover_) {
            auto checked = check_primary(*server_, stored->stream.was_replica);
            if (checked) checked = refuse_rivals(settings_.login, *server_);
            if (!checked) return checked;
        }
        auto tables = tree::array();
        std::vector<table_name> copied;
        std::vector<std::string> topics;
        for (const auto& each : *listed) {
            if (!settings_.captures(each.name)) continue;
            topics.push_back(topic_after_source(each.name, path_));
            if (!cdc::is_selected(inputs_, topics.back())) continue;
            const auto known = std::ranges::find(stored->tables, each.name, &table_state::name);
            auto table = add_table(known == stored->tables.end() ? table_state{each.name} : *known);
            if (!table) return pass(table);
            tables.push_back(std::move(*table));
            copied.push_back(each.name);
        }
        const auto views = copied_views(std::move(topics));
        // The application that moves has no such tables in MySQL, so they do not hold it up.
        for (const auto& each : is_cutover_ ? std::span<const std::string>() : views)
            tables.push_back(
                tree::object({{"schema", ""},
                              {"name", each},
                              {"topic", each},
                              {"routed_topic", each},
                              {"obstacle", "it is a view, which MySQL cannot compute"}}));
        into.set("tables", std::move(tables));
        if (!is_cutover_) return {};
        auto survey = survey_server(*server_, settings_.login, copied, views, *found);
        if (!survey) return pass(survey);
        into.set("cutover", std::move(*survey));
        return {};
    }

    // Returns the table's description, and adds its scan.
    result<tree> add_table(const table_state& state) {
        const auto& name = state.name;
        auto& scan = scans_.emplace_back();
        const auto readable = check_readable(*server_, name, "");
        auto table = !readable && lacks_grant(readable.error())
                         ? fail("the source's user may not read all of its columns")
                         : describe_table(*server_, name);
        if (table && table->definition.columns.empty())
            table = fail("it was dropped, or the source's user may not read it");
        auto charsets = table ? charsets_of(table->definition, charsets_, *server_) : pass(table);
        if (!charsets && charsets.error().kind == error_kind::temporary) return pass(charsets);
        const auto definition = charsets ? table->definition : table_definition();
        auto relation = relation_of(name, definition, settings_.events.format);
        add_aliases(state, relation);
        auto [out, cells] = outline_table(relation, definition, path_);
        if (!charsets) {
            out.set("obstacle", charsets.error().text);
            return out;
        }
        scan = {row_query(name, std::move(*table), std::move(*charsets)), std::move(cells)};
        describe_snapshot(name, out);
        if (!is_cutover_) return out;
        auto survey = survey_table(*server_, name, definition);
        if (!survey) return pass(survey);
        out.set("definition", std::move(*survey));
        return out;
    }

    void describe_snapshot(const table_name& name, tree& into) const {
        auto notes = into["notes"];
        if (scans_.size() == 1 && !hidden_tables_.empty()) notes.push_back(hidden_tables_);
        if (!settings_.snapshot.reads(name)) {
            // A note would make a cutover incomplete, although all rows are compared.
            if (!is_cutover_)
                notes.push_back("rows that the snapshot's options left out count as missing");
        } else if (!settings_.snapshot.filter_of(name).empty()) {
            notes.push_back("the snapshot's filter may leave rows out");
            into.set("may_lack_rows", true);
        }
        into.set("notes", std::move(notes));
    }

    // `topics`: those of the captured tables.
    std::vector<std::string> copied_views(std::vector<std::string> topics) const {
        std::vector<std::string> out;
        for (const auto& view : views_) {
            const auto is_read = [&](const auto& each) {
                return cdc::is_selected(view.inputs, each);
            };
            if (std::ranges::none_of(topics, is_read)) continue;
            topics.push_back(view.topic);
            if (cdc::is_selected(inputs_, view.topic)) out.push_back(view.topic);
        }
        return out;
    }

    source_settings settings_;
    sdk::verifier host_;
    record_path path_;
    std::vector<std::string> inputs_;  // the sink's
    std::vector<cdc::view_text> views_;
    bool is_cutover_;
    std::unique_ptr<session> server_;  // null if the sink cannot read any topic of this source
    charset_catalog charsets_;
    std::string description_;
    std::string hidden_tables_;      // a note for the first table
    std::vector<table_scan> scans_;  // of the tables in the description; the views follow them
    server_facts mark_;
};

}  // namespace
}  // namespace verify

sdk::outcome mysql_source::open_tables(const sdk::settings& given, const sdk::settings& sink,
                                       const sdk::verifier& host,
                                       std::unique_ptr<sdk::table_provider>& into) {
    const auto subject = "source " + given.component() + ": ";
    std::string invalid;
    auto settings = read_settings(given, [&](std::string_view option, const std::string& why) {
        invalid = std::string(option) + ": " + why;
    });
    if (!invalid.empty()) return sdk::fatal(subject + invalid);
    auto tables = std::make_unique<verify::provided_tables>(std::move(settings), sink, host);
    if (const auto opened = tables->open(); !opened)
        return sdk::fatal(subject + opened.error().text);
    into = std::move(tables);
    return sdk::ok();
}

}  // namespace weir::connectors::mysql
