#include "transforms/views/plan/result_planning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/streams/avro_columns.hpp"
#include "transforms/streams/marked_key.hpp"
#include "transforms/views/plan/result_key.hpp"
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
                                          each.value.is_type_guessed, each.merged_members});
        if (!relation_.is_in_order) hold_until_close();
        add_output();
    }

    result<void> plan_records() {
        const bool emits_once = all_.options.definition.emits_once;
        if (emits_once && !relation_.window)
            return refuse(at_,
                          "emit = \"final\" needs a window over a stream, such as FROM clicks, "
                          "tumble(ts, '1 minute')");
        const bool is_stream = emits_once || relation_.is_stream;
        out_.kind = is_stream          ? data::result_kind::stream
                    : relation_.window ? data::result_kind::windowed
                                       : data::result_kind::table;
        if (auto distinct = check_members(); !distinct) return distinct;
        if (auto bound = bind_projection(); !bound) return bound;
        if (auto found = choose_result_key(all_, rows_, out_, at_); !found) return found;
        out_.key_marks_json_null =
            !is_stream && !all_.options.keeps_released_plan && has_jsonb_key();
        if (all_.options.definition.writes_avro_keys) mark_keys();
        if (emits_once && !relation_.is_in_order) hold_until_close();
        auto& encode = all_.add_above(rows_.root, plan_kind::encode, at_);
        encode.output = &out_;
        encode.encoded = {all_.add_slot(sql::text_type, "_key", encode),
                          all_.add_slot(sql::text_type, "_value", encode),
                          all_.add_slot({sql::type_id::int8}, "_timestamp", encode)};
        encoded_ = encode.encoded;
        if (!is_stream && out_.key_may_repeat) require_unique_keys();
        add_output();
        return {};
    }

  private:
    // The members of two untyped inputs would replace each other unnoticed.
    result<void> check_members() const {
        for (const auto& each : rows_.columns) {
            if (each.source == nullptr) continue;
            const auto input = all_.places[each.value.index].origin->scan.input;
            for (const auto& name : all_.inputs[input].shape.members) {
                bool is_repeated = false;
                bool is_chosen = std::ranges::count(all_.using_names, name) > 0;
                for (const auto& other : rows_.columns) {
                    is_chosen |= other.name == name && (other.is_written || !other.is_from_star);
                    is_repeated |= other.name == name ||
                                   (other.source != nullptr && other.source != each.source &&
                                    other.source->match(name) >= sql::column_match::known);
                }
                if (is_repeated && !is_chosen)
                    return refuse(each.value.at,
                                  fmt::format("two columns are named \"{}\"; list the columns, and "
                                              "rename one with AS",
                                              name));
            }
        }
        return {};
    }

    result<void> bind_projection() {
        select_tree tree(all_, nullptr, 0);
        tree.keeps_outer = true;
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
        if (all_.options.definition.writes_avro_values) {
            auto columns = avro_columns();
            if (!columns) return std::unexpected(columns.error());
            types.columns = std::move(*columns);
        }
        types.role = is_stream ? data::record_role::result : data::record_role::insert;
        out_.insert_types = data::write_types_headers(types).back();
        types.role = data::record_role::upsert;
        out_.update_types = data::write_types_headers(types).back();
        return {};
    }

    result<data::typed_columns> avro_columns() {
        for (auto& column : out_.projection->columns()) {
            if (!column.value.is_column) continue;
            const auto place = column.value.columns.front();
            for (const auto& each : all_.places[place].origin->assignments) {
                if (each.into == place) column.scale = streams::cast_scale(each.value);
            }
        }
        return streams::avro_columns(*out_.projection, all_.state.row);
    }

    bool has_jsonb_key() const {
        return std::ranges::any_of(out_.key_columns, [&](const named_slot& each) {
            return each.name != "*" &&
                   all_.places[each.place].type.is == sql::type{sql::type_id::jsonb};
        });
    }

    void mark_keys() {
        data::row_types types{.columns = {}, .role = data::record_role::result};
        for (const auto& [name, place, at] : out_.key_columns) {
            if (name != "*")
                types.columns.push_back({name, streams::in_microseconds(sql::encoding_in_json(
                                                   all_.places[place].type.is))});
        }
        const auto plain = rows_.root->kind == plan_kind::row_key
                               ? streams::string_key_types
                               : streams::key_types_of(*out_.projection);
        out_.key_prefix = types.columns.empty()
                              ? streams::key_prefix(plain)
                              : streams::key_prefix(data::write_types_headers(types).back());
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
        // A removal must repeat the stored value, which release 96351ac has not marked.
        if (all_.options.keeps_released_plan) out_.projection->leave_json_null_unmarked();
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
