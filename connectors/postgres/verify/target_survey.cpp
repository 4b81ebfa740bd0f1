#include "connectors/postgres/verify/target_survey.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/text/glob.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connectors/postgres/verify/table_comparison.hpp"

namespace weir::connectors::postgres::verify {
namespace {

constexpr auto family_query =
    "WITH RECURSIVE down(id) AS (SELECT to_regclass($1)::oid UNION SELECT inhrelid FROM down JOIN "
    "pg_inherits ON inhparent = id) SELECT nspname, relname, relkind, c.oid = to_regclass($1) AS "
    "is_top FROM down JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = relnamespace";

std::string line_about(const target_name& table, std::string_view kind, const std::string& text) {
    return finding_about({.schema = table.schema, .name = table.table}, kind, text).dump();
}

std::string general_line(std::string_view kind, const std::string& message) {
    return base::json::value::object({{"kind", kind}, {"message", message}}).dump();
}

struct family {
    char kind = 0;                 // relkind of the topmost table; 0: it does not exist
    std::set<std::string> leaves;  // the quoted names of the tables below it that can have rows
};

database_result<family> read_family(sql_session& on, const target_name& top, auto name_of) {
    const auto found = on.query(family_query, {top.quoted()});
    if (!found) return std::unexpected(found.error());
    family out;
    for (const auto& row : *found) {
        if (row.is_true("is_top"))
            out.kind = row.letter("relkind", 'r');
        else if (row.text("relkind") != "p" && !row.text("nspname").starts_with("_timescaledb"))
            out.leaves.insert(name_of(target_name{row.string("nspname"), row.string("relname")}));
    }
    return out;
}

class parent_comparison {
  public:
    parent_comparison(const compared_servers& servers, const std::vector<target_name>& copies)
        : servers_(servers) {
        for (const auto& each : copies)
            copies_.insert(each.quoted());
    }

    // `sample` is a captured table below the parent, or the parent itself.
    database_result<void> compare(const target_name& parent, const sourced_table& sample) {
        const auto copy_of = [&](const target_name& name) {
            return servers_.sink.target_of({"", name.schema, name.table});
        };
        const auto name = copy_of(parent);
        const auto source = read_family(servers_.source(), parent,
                                        [&](const auto& each) { return copy_of(each).quoted(); });
        if (!source) return std::unexpected(source.error());
        const auto copy =
            read_family(servers_.copy, name, [](const auto& each) { return each.quoted(); });
        if (!copy) return std::unexpected(copy.error());
        const bool is_captured = copies_.contains(name.quoted());
        if (copy->kind == 0) {
            if (!is_captured && source->kind == 'p')
                add(parent, "missing", "the target has no table " + name.text());
            return {};
        }
        if (source->kind == 'p' && copy->kind != 'p' && !is_captured) {
            auto& whole = out.to_compare.emplace_back(sample);
            whole.schema = parent.schema;
            whole.name = parent.table;
            whole.is_partitioned = true;
            return {};
        }
        // The parent itself is captured and compared, so the target may partition it in any way.
        if (is_captured && copy->kind == 'p') return {};
        return compare_leaves(parent, *source, *copy);
    }

    parent_findings out;

  private:
    void add(const target_name& table, std::string_view kind, const std::string& text) {
        out.lines.push_back(line_about(table, kind, text));
    }

    database_result<void> compare_leaves(const target_name& parent, const family& source,
                                         const family& copy) {
        for (const auto& each : source.leaves) {
            if (copy.leaves.contains(each) || !seen_.insert(each).second) continue;
            const auto exists = servers_.copy.query_row("SELECT to_regclass($1) AS id", {each});
            if (!exists) return std::unexpected(exists.error());
            if (!copies_.contains(each))
                add(parent, "incomplete", "the sink does not copy " + each + ", which is below it");
            else if (exists->at("id"))
                add(parent, "missing", "the target does not have " + each + " below this table");
        }
        for (const auto& each : copy.leaves) {
            if (source.leaves.contains(each) && copies_.contains(each)) continue;
            if (!seen_.insert(each).second) continue;
            if (source.leaves.contains(each)) {
                add(parent, "incomplete", "the sink does not copy " + each + ", which is below it");
                continue;
            }
            const auto any = servers_.copy.query("SELECT FROM " + each + " LIMIT 1");
            if (!any) return std::unexpected(any.error());
            if (!any->empty())
                add(parent, "extra",
                    "only the target has this partition, and it has rows; detach or drop " + each);
        }
        return {};
    }

    const compared_servers& servers_;
    std::set<std::string> copies_;
    std::set<std::string> seen_;  // the leaves that were reported
};

// A partitioned table without partitions has no topic, so no event reports that it was dropped.
database_result<void> find_stray_parents(const compared_servers& servers,
                                         const std::vector<sourced_tables>& sources,
                                         std::vector<std::string>& into) {
    if (!servers.sink.mirrors() || !servers.sink.names_parents()) return {};
    const auto found = servers.copy.query(
        "SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE "
        "relkind = 'p' AND NOT EXISTS (SELECT FROM pg_partition_tree(c.oid) t JOIN pg_class p ON "
        "p.oid = relid WHERE p.relkind <> 'p')");
    if (!found) return std::unexpected(found.error());
    for (const auto& row : *found) {
        const target_name name = {row.string("nspname"), row.string("relname")};
        if (servers.sink.target_of({"", name.schema, name.table}) != name) continue;
        bool is_copy = false;
        bool is_in_source = false;
        for (const auto& source : sources) {
            if (!source.session) continue;
            const auto topic =
                topic_of({.schema = name.schema, .table = name.table}, source.settings.events);
            const auto matches = [&](const auto& input) {
                return base::glob_matches(input, topic);
            };
            is_copy |= source.settings.tables.captures(name.schema, name.table) &&
                       std::ranges::any_of(servers.sink.inputs, matches);
            const auto same = source.session->query(
                "SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE "
                "nspname = $1 AND relname = $2",
                {name.schema, name.table});
            if (!same) return std::unexpected(same.error());
            is_in_source |= !same->empty();
        }
        if (is_copy && !is_in_source)
            into.push_back(
                line_about(name, "extra",
                           "only the target has this partitioned table; if nothing needs "
                           "it, run: DROP TABLE " +
                               name.quoted() + ";"));
    }
    return {};
}

}  // namespace

target_name copy_name_of(const sourced_table& table, const sink_options& sink) {
    if (table.is_unwrapped) return sink.target_of({table.routed_topic});
    if (table.lacks_schema) return sink.target_of({table.routed_topic, "", table.name});
    return sink.target_of({table.routed_topic, table.schema, table.name});
}

void report_general(const sdk::verifier& host, std::string_view kind, const std::string& message) {
    host.report(general_line(kind, message));
}

database_result<parent_findings> compare_parents(const compared_servers& servers,
                                                 const std::vector<sourced_table>& tables,
                                                 const std::vector<target_name>& copies) {
    parent_comparison comparison(servers, copies);
    if (!servers.sink.names_parents()) return comparison.out;
    const auto children = servers.copy.query(
        "SELECT DISTINCT format('%s.%s', nspname, relname) AS name FROM pg_inherits JOIN pg_class "
        "c "
        "ON c.oid = inhparent JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r'");
    if (!children) return std::unexpected(children.error());
    std::set<std::string> inherited;
    for (const auto& row : *children)
        inherited.insert(row.string("name"));
    std::set<std::string> seen;
    for (const auto& table : tables) {
        if (table.is_unwrapped) continue;
        std::vector<target_name> parents;
        parents.reserve(table.parents.size() + 1);
        for (const auto& each : table.parents)
            parents.push_back({each.schema, each.table});
        if (inherited.contains(copy_name_of(table, servers.sink).text()))
            parents.push_back({table.schema, table.name});
        for (const auto& each : parents) {
            if (!seen.insert(each.quoted()).second) continue;
            if (auto done = comparison.compare(each, table); !done)
                return std::unexpected(done.error());
        }
    }
    return comparison.out;
}

database_result<std::vector<std::string>> find_strays(const compared_servers& servers,
                                                      const std::vector<sourced_tables>& sources) {
    const auto& inputs = servers.sink.inputs;
    std::set<std::string> topics;
    std::set<std::string> copies;
    std::set<std::string> prefixes;
    for (const auto& source : sources) {
        prefixes.insert(source.settings.events.prefix + ".");
        topics.insert(source.ignored_topics.begin(), source.ignored_topics.end());
        for (const auto& each : source.tables) {
            topics.insert(each.topic);
            copies.insert(copy_name_of(each, servers.sink).quoted());
        }
    }
    std::vector<std::string> out;
    for (const auto& input : inputs) {
        const auto matches = [&](const auto& topic) { return base::glob_matches(input, topic); };
        if (std::ranges::none_of(topics, matches))
            out.push_back(general_line("incomplete",
                                       input + " in `from` matches no table that can be compared"));
    }
    const auto written = servers.read_state("tables",
                                            "SELECT *, EXISTS (SELECT FROM pg_class c JOIN "
                                            "pg_namespace n ON n.oid = relnamespace WHERE "
                                            "nspname = target_schema AND relname = target_table "
                                            "AND relkind = 'r') AS is_there FROM own");
    const auto read = servers.read_state(
        "offsets", "SELECT DISTINCT topic FROM own WHERE next_offset > 0 ORDER BY 1");
    if (!written || !read) return std::unexpected(written ? read.error() : written.error());
    const auto is_input = [&](const std::string& topic) {
        return std::ranges::any_of(inputs,
                                   [&](auto& each) { return base::glob_matches(each, topic); });
    };
    const auto is_of_source = [&](const std::string& topic) {
        return std::ranges::any_of(prefixes, [&](auto& each) { return topic.starts_with(each); });
    };
    auto known = topics;
    std::set<std::string> others;  // of views
    for (const auto& row : *written) {
        const target_name name = {row.string("target_schema"), row.string("target_table")};
        const auto topic = row.string("topic");
        if (row.text("source_table").empty()) others.insert(topic);
        if (!is_input(topic) || !is_of_source(topic) || others.contains(topic)) continue;
        known.insert(topic);
        if (!row.is_true("is_there") || !copies.insert(name.quoted()).second) continue;
        const auto schema = row.string("source_schema");
        auto cause = schema.empty() ? "it gets no more changes of topic " + topic
                                    : "the source no longer captures " + schema + "." +
                                          row.string("source_table");
        // MySQL lists only the tables that the user may read, but its binlog has all.
        if (servers.provider != nullptr) cause += ", or the source's user may not read the table";
        out.push_back(line_about(
            name, "extra",
            cause + "; if nothing needs this table, run: DROP TABLE " + name.quoted() + ";"));
    }
    for (const auto& row : *read) {
        const auto topic = row.string("topic");
        // The topic of a table that is gone on both sides has no definition.
        if (known.contains(topic) || !is_input(topic)) continue;
        if (is_of_source(topic) && !others.contains(topic)) continue;
        if (std::ranges::count(inputs, topic) > 0) continue;
        out.push_back(
            general_line("incomplete", "topic " + topic + " has no table that can be compared"));
    }
    if (auto done = find_stray_parents(servers, sources, out); !done)
        return std::unexpected(done.error());
    return out;
}

}  // namespace weir::connectors::postgres::verify
