#include "transforms/views/plan/result_planning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/scan_columns.hpp"
#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {
namespace {

class result_planner {
  public:
    result_planner(plan& in, const sql::select_statement& statement, planned_select rows)
        : all_(in),
          at_(statement.at),
          rows_(std::move(rows)),
          relation_(rows_.root->yields),
          out_(in.results.emplace_back()) {
        rows_.columns.resize(rows_.values.size());
        out_.topic = statement.into;
        out_.number = in.results.size() - 1;
        for (const auto& each : rows_.columns)
            out_.columns.push_back(each.value.index);
    }

    void plan_query() {
        for (const auto& each : rows_.columns)
            out_.query_columns.push_back({each.name, each.value.type,
                                          each.kind == sql::column_kind::members,
                                          each.value.is_type_guessed});
        if (!relation_.is_in_order) hold_until_close();
        add_output();
    }

    result<void> plan_records() {
        const bool is_final = all_.options.definition.emits_final;
        if (is_final && !relation_.window)
            return refuse(at_,
                          "emit = \"final\" needs a window over a stream, such as FROM clicks, "
                          "tumble(ts, '1 minute')");
        const bool is_stream = is_final || relation_.is_stream;
        out_.kind = is_stream          ? data::result_kind::stream
                    : relation_.window ? data::result_kind::windowed
                                       : data::result_kind::table;
        if (auto bound = bind_projection(); !bound) return bound;
        if (auto found = choose_key(); !found) return found;
        if (is_final && !relation_.is_in_order) hold_until_close();
        auto& encode = all_.add_above(rows_.root, plan_kind::encode, at_);
        encode.output = &out_;
        encode.encoded = {all_.add_slot(sql::text_type, "_key", encode),
                          all_.add_slot(sql::text_type, "_value", encode),
                          all_.add_slot({sql::type_id::int8}, "_timestamp", encode)};
        encoded_ = encode.encoded;
        if (!is_stream && (out_.projection->key_part() != nullptr || relation_.key_may_repeat))
            require_unique_keys();
        add_output();
        return {};
    }

  private:
    result<void> bind_projection() {
        select_tree tree(all_, nullptr, 0);
        sql::select_statement select{.into = out_.topic, .at = at_};
        out_.removes_by_key = true;
        for (const auto& each : rows_.columns) {
            const auto name = each.is_written ? each.name : "";
            if (name == "_topic" || name == "_value" || name == "_headers")
                return refuse(each.value.at,
                              fmt::format("AS {} is not supported in a stateful transform", name));
            select.outputs.push_back({.value = tree.names.reference_to(each, each.value.at),
                                      .name = name,
                                      .is_all = each.kind == sql::column_kind::members,
                                      .is_from_star = each.is_from_star});
            // The value of such a column can fail, and the removal must take that error back.
            if (select.outputs.back().is_all || each.value.type.is_array)
                out_.removes_by_key = false;
        }
        if (out_.topic.empty())
            return refuse(at_,
                          "the statement has no output topic: set to = \"...\", or write INSERT "
                          "INTO \"...\" SELECT");
        auto bound = streams::projection::bind(select, tree.names, false);
        if (!bound) return std::unexpected(bound.error());
        const bool is_stream = out_.kind == data::result_kind::stream;
        data::row_types types{out_.projection.emplace(std::move(*bound)).declared_columns()};
        types.role = is_stream ? data::record_role::result : data::record_role::insert;
        out_.insert_types = data::write_types_headers(types).back();
        types.role = data::record_role::upsert;
        out_.update_types = data::write_types_headers(types).back();
        return {};
    }

    std::optional<std::string> selected_name(slot wanted) const {
        for (const auto& each : out_.projection->columns()) {
            if (each.value.columns.front() == wanted) return each.name;
        }
        const auto& [type, name, origin] = all_.places[wanted];
        const bool is_replaced =
            std::ranges::count(rows_.columns, name, &sql::table_column::name) > 0;
        for (const auto& each : rows_.columns) {
            const bool is_member =
                each.source != nullptr && each.source == origin->scan.source.get();
            if (is_member && !is_system_name(name) && !is_replaced) return name;
        }
        return std::nullopt;
    }

    bool depends_on(slot value, const slots& wanted) const {
        slots sources = {value};
        for (std::size_t index = 0; index < sources.size(); ++index) {
            if (contains(wanted, sources[index])) return true;
            for (const auto& each : all_.places[sources[index]].origin->assignments) {
                if (each.into == sources[index]) add_slots(sources, slots_read(each.value));
            }
        }
        return false;
    }

    // Published rows are stored by their window, so a key must not pass from one to another.
    result<void> choose_window_order(const slots& key) {
        if (out_.kind != data::result_kind::windowed) return {};
        const auto& window = *relation_.window;
        const auto reads = [&](const slots& bounds) {
            return std::ranges::any_of(key, [&](slot each) { return depends_on(each, bounds); });
        };
        out_.window_order = reads(window.starts) ? window.starts.front() : window.end;
        const auto* part = out_.projection->key_part();
        if (part == nullptr || window.ends.empty() || reads(window.starts) || reads(window.ends))
            return {};
        return refuse(part->at,
                      "with emit = \"changes\", _key must contain window_start or window_end");
    }

    result<void> choose_key() {
        if (const auto* part = out_.projection->key_part())
            return choose_window_order(part->columns);
        if (out_.kind == data::result_kind::stream) out_.record_key = relation_.record_key;
        if (out_.record_key != no_slot) return {};
        const auto is_selected = [&](slot each) { return selected_name(each).has_value(); };
        for (const auto& key : relation_.keys) {
            if (!std::ranges::all_of(key, is_selected)) continue;
            for (const auto each : key)
                out_.key_columns.push_back({*selected_name(each), each});
            return choose_window_order(key);
        }
        if (relation_.keys.empty())
            return refuse(at_,
                          "the rows of this result have no key, as after UNION ALL or unnest; "
                          "select a unique value AS _key");
        const auto& missing =
            all_.places[*std::ranges::find_if_not(relation_.keys[0], is_selected)];
        auto what = missing.name.empty() ? std::string("an expression of GROUP BY or DISTINCT ON")
                                         : fmt::format("column \"{}\"", missing.name);
        if (missing.origin->kind == plan_kind::scan)
            what += fmt::format(" of \"{}\"", all_.inputs[missing.origin->scan.input].shape.topic);
        return refuse(at_, fmt::format("{} is part of the result's key, so it must be selected; or "
                                       "select another unique value AS _key",
                                       what));
    }

    // Rows that may still be removed, or arrive out of order, wait in a rank without a limit.
    void hold_until_close() {
        auto& node = all_.add_above(rows_.root, plan_kind::rank, at_);
        node.emits_at_close = node.yields.is_stream = true;
        node.yields.is_event = false;
    }

    void require_unique_keys() {
        const auto* part = out_.projection->key_part();
        auto& node =
            all_.add_above(rows_.root, plan_kind::aggregate, part == nullptr ? at_ : part->at);
        node.requires_unique = true;
        node.group = {encoded_.key};
        node.yields.keys = {node.group};
        out_.removes_by_key = false;
        for (auto* each : {&encoded_.value, &encoded_.timestamp}) {
            const auto into = all_.add_slot(all_.places[*each].type.is, "", node);
            node.aggregates.push_back({.method = aggregate_method::first,
                                       .arguments = {std::exchange(*each, into)},
                                       .into = into});
        }
    }

    void add_output() {
        auto& node = all_.add_above(rows_.root, plan_kind::output, at_);
        node.output = &out_;
        node.encoded = encoded_;
        all_.roots.push_back(&node);
    }

    plan& all_;
    int at_;
    planned_select rows_;
    const relation& relation_;
    result_plan& out_;
    record_slots encoded_;
};

}  // namespace

result<void> plan_result(plan& in, const sql::select_statement& statement, planned_select rows) {
    result_planner planner(in, statement, std::move(rows));
    if (!in.options.is_query) return planner.plan_records();
    planner.plan_query();
    return {};
}

}  // namespace weir::transforms::views
