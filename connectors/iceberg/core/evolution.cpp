#include "connectors/iceberg/core/evolution.hpp"

#include <algorithm>

namespace weir::connectors::iceberg {
namespace {

using kind = column_kind;

bool is_text(const column& of) {
    return of.kind == kind::string || of.kind == kind::json;
}

bool is_promotion(const column& from, const column& to) {
    if (from.kind == kind::decimal && to.kind == kind::decimal)
        return from.scale == to.scale && from.precision < to.precision;
    return (from.kind == kind::int32 && to.kind == kind::int64) ||
           (from.kind == kind::float32 && to.kind == kind::float64);
}

// Widens `known` as far as metadata can. False if a part of it has another type than `wanted`.
bool widen(column& known, const column& wanted, bool allows_narrower) {
    if (is_promotion(known, wanted) || (is_text(known) && is_text(wanted))) {
        known.kind = wanted.kind;
        known.precision = wanted.precision;
    }
    if (allows_narrower && is_promotion(wanted, known)) return true;
    if (known.kind != wanted.kind) return false;
    bool fits = known.precision == wanted.precision && known.scale == wanted.scale;
    for (const auto& each : wanted.children) {
        const auto child = std::ranges::find(known.children, each.name, &column::name);
        if (child == known.children.end())
            known.children.push_back(each);
        else
            fits &= widen(*child, each, allows_narrower);
    }
    return fits;
}

std::string_view table_of(std::string_view origin) {
    return origin.substr(0, origin.find('.'));
}

std::string unused_name(const table_schema& schema, std::string name) {
    while (schema.position_of(name))
        name += '_';
    return name;
}

class schema_evolver {
  public:
    schema_evolver(const table_format& format, const field_origins& origins,
                   const wanted_table& wanted, const evolution_rules& rules)
        : wanted_(wanted),
          rules_(rules),
          out_{format, origins},
          columns_(out_.format.schema.columns) {}

    evolution run() {
        const auto matches = match();
        std::set<int> retired;
        for (const auto& each : columns_) {
            const bool is_left = std::ranges::count(matches, each.id) == 0;
            if (is_left && wanted_.by == wanted_by::definition && out_.origins.contains(each.id))
                retired.insert(each.id);
        }
        std::set<int> named;
        for (std::size_t index = 0; index < matches.size(); ++index) {
            const auto id = follow(wanted_.columns[index], matches[index]);
            named.insert(id);
            if (matches[index] != 0 && id != matches[index]) drop(matches[index], false);
        }
        for (const auto id : retired)
            drop(id, rules_.keeps_dropped);
        free_names(named);
        set_identifiers();
        return std::move(out_);
    }

  private:
    std::string origin_of(int id) const {
        const auto found = out_.origins.find(id);
        return found == out_.origins.end() ? "" : found->second;
    }

    // The field ID for each wanted column, or 0.
    std::vector<int> match() const {
        std::map<std::string, int> by_origin;
        // A retyped column may have two fields. The new one comes first, so it is chosen.
        for (const auto& each : columns_)
            by_origin.try_emplace(origin_of(each.id), each.id);
        by_origin.erase("");
        std::vector<int> out;
        out.reserve(wanted_.columns.size());
        for (const auto& each : wanted_.columns)
            out.push_back(by_origin.contains(each.origin) ? by_origin.at(each.origin) : 0);
        for (std::size_t index = 0; index < out.size(); ++index) {
            const auto& each = wanted_.columns[index];
            const auto position = out_.format.schema.position_of(each.is.name);
            if (out[index] != 0 || !position) continue;
            const auto id = columns_[*position].id;
            // Another number in the same table means that the column was dropped and added again.
            const bool is_other =
                !each.origin.empty() && table_of(origin_of(id)) == table_of(each.origin);
            if (!is_other && std::ranges::count(out, id) == 0) out[index] = id;
        }
        return out;
    }

    // Returns the ID of the column's field.
    int follow(const wanted_column& wanted, int id) {
        const auto position = out_.format.schema.position_of(id);
        auto made = position ? columns_[*position] : wanted.is;
        const auto former = made;
        const bool is_definition = wanted_.by == wanted_by::definition;
        const bool follows_types =
            is_definition || (wanted_.by == wanted_by::changes && origin_of(id).empty());
        const bool fits = !position || wanted.is_vague || widen(made, wanted.is, !is_definition);
        if (!fits && follows_types) made = wanted.is;
        made.name = wanted.is.name;
        const auto last_id = out_.format.last_column_id;
        assign_ids(made, out_.format.last_column_id);
        if (!position) out_.steps.push_back("add column " + made.name + " " + iceberg_type(made));
        if (former.name != made.name)
            out_.steps.push_back("rename column " + former.name + " to " + made.name);
        if (position &&
            (iceberg_type(former) != iceberg_type(made) || out_.format.last_column_id > last_id))
            out_.steps.push_back("change column " + made.name + " to " + iceberg_type(made));
        if (position && made.id != id) out_.fills.push_back({made.id, former});
        // A user may have added the field by hand.
        const bool is_added = !position || (origin_of(id).empty() && has_definition_);
        if (is_added && wanted.missing) out_.fills.push_back({made.id, {}, *wanted.missing});
        if (!wanted.origin.empty()) out_.origins[made.id] = wanted.origin;
        // The number of a column that is gone by now may be unknown. A later definition drops it.
        if (is_definition && !wanted.is_vague) out_.origins.try_emplace(made.id);
        if (made.id == id)
            columns_[*position] = made;
        else
            columns_.insert(position ? columns_.begin() + static_cast<std::ptrdiff_t>(*position)
                                     : columns_.end(),
                            made);
        return made.id;
    }

    // Readers cannot bind a partition spec, even an unused one, whose column is gone.
    void drop(int id, bool keeps) {
        for (const auto& [number, spec] : out_.format.specs)
            keeps |= std::ranges::count(spec.fields, id, &partition_field::source_id) > 0;
        const auto dropped = std::ranges::find(columns_, id, &column::id);
        dropped->is_required = false;
        if (keeps) return;
        if (std::ranges::count(columns_, dropped->name, &column::name) == 1)
            out_.steps.push_back("drop column " + dropped->name);
        columns_.erase(dropped);
    }

    // Renames the other columns that have the name of a wanted one.
    void free_names(const std::set<int>& named) {
        for (auto& each : columns_) {
            if (named.contains(each.id) ||
                std::ranges::count(columns_, each.name, &column::name) == 1)
                continue;
            const auto name =
                unused_name(out_.format.schema, each.name + "_former_" + std::to_string(each.id));
            out_.steps.push_back("rename column " + std::exchange(each.name, name) + " to " + name);
        }
    }

    void set_identifiers() {
        auto& schema = out_.format.schema;
        if (wanted_.key.empty() && wanted_.by == wanted_by::log) return;
        std::vector<int> key;
        bool identifies = !wanted_.may_have_null_key;
        for (const auto& name : wanted_.key) {
            const auto position = schema.position_of(name);
            if (!position) continue;
            const auto& each = columns_[*position];
            key.push_back(each.id);
            identifies &= (each.is_required || rules_.is_empty) && each.children.empty() &&
                          each.kind != kind::float32 && each.kind != kind::float64;
        }
        if (!identifies) key.clear();
        for (auto& each : columns_) {
            if (std::ranges::count(schema.identifiers, each.id) > 0) each.is_required = false;
            if (std::ranges::count(key, each.id) > 0) each.is_required = true;
        }
        schema.identifiers = std::move(key);
    }

    const wanted_table& wanted_;
    evolution_rules rules_;
    evolution out_;
    std::vector<column>& columns_;
    const bool has_definition_ = !out_.origins.empty();
};

// All types that a lake lacks are text.
column type_in_definition(const json& described, const column& numeric) {
    const auto name = described[described["base"].is_string() ? "base" : "type"].string();
    const auto read = parse_type(name, numeric);
    if (read && !described["enum"].is_string() && read->kind != kind::json) {
        auto out = *read;
        // The value of a json is its text, not a string to quote.
        if (!out.children.empty() && is_text(out.children[0])) out.children[0].kind = kind::string;
        return out;
    }
    return name.ends_with("[]") ? list_of({}) : column();
}

}  // namespace

std::optional<wanted_table> read_definition_event(const json& definition, const column& numeric) {
    if (definition["removed"].is_string()) return std::nullopt;
    wanted_table out{.by = wanted_by::definition,
                     .may_have_null_key = definition["nullable_key"].is_true()};
    for (const auto& each : definition["key"].items())
        out.key.emplace_back(each.string());
    for (const auto& each : definition["columns"].items()) {
        auto& added = out.columns.emplace_back(type_in_definition(each, numeric));
        added.uses_numeric_option = added.is != type_in_definition(each, {.kind = kind::boolean});
        added.is.name = each["name"].string();
        if (int_of(each["attnum"]) != 0)
            added.origin = definition["oid"].dump() + "." + each["attnum"].dump();
        if (each["missing"].is_string()) added.missing = each["missing"].string();
    }
    return out;
}

evolution evolve(const table_format& format, const field_origins& origins,
                 const wanted_table& wanted, const evolution_rules& rules) {
    return schema_evolver(format, origins, wanted, rules).run();
}

std::optional<std::vector<partition_field>> moved_partitioning(const table_format& former,
                                                               const evolution& evolved) {
    const auto& schema = evolved.format.schema;
    std::vector<partition_field> out;
    bool has_moved = false;
    for (const auto& field : former.spec().fields) {
        const auto before = former.schema.position_of(field.source_id);
        auto now = before ? schema.position_of(former.schema.columns[*before].name) : std::nullopt;
        if (!now) now = schema.position_of(field.source_id);
        for (const auto& each : evolved.fills) {
            if (each.former && each.former->id == field.source_id)
                now = schema.position_of(each.id);
        }
        if (!now) return std::nullopt;
        const auto& source = schema.columns[*now];
        has_moved |= source.id != field.source_id;
        out.push_back({.applies = field.applies, .width = field.width, .name = source.name});
    }
    return has_moved ? std::optional(std::move(out)) : std::nullopt;
}

table_schema with_partition_sources(table_schema earlier, const table_format& format) {
    for (const auto& [number, spec] : format.specs) {
        for (const auto& each : spec.fields) {
            const auto position = format.schema.position_of(each.source_id);
            if (!position || earlier.position_of(each.source_id)) continue;
            auto source = format.schema.columns[*position];
            source.name = unused_name(earlier, source.name);
            source.is_required = false;
            earlier.columns.push_back(std::move(source));
        }
    }
    return earlier;
}

result<> check_partition_names(const table_format& format) {
    for (const auto& [number, spec] : format.specs) {
        for (const auto& each : spec.fields) {
            const auto position = format.schema.position_of(each.name);
            if (!position || (each.name == partition_name(each, each.name) &&
                              format.schema.columns[*position].id == each.source_id))
                continue;
            return refuse("the new or changed column " + each.name +
                          " has the name of a partition field, which Iceberg does not allow. "
                          "Remove that field from partition_by and drop the table, which is then "
                          "loaded again; or add the column to field.exclude.list");
        }
    }
    return {};
}

result<> set_partitioning(table_format& format, std::vector<partition_field> fields) {
    auto last_id = format.last_partition_id;
    for (auto& each : fields) {
        const auto position = format.schema.position_of(each.name);
        if (!position) return refuse("it has no column " + each.name);
        const auto& source = format.schema.columns[*position];
        if (!can_partition(each, source))
            return refuse(transform_text(each) + " does not apply to its column " + source.name +
                          ", which is " + iceberg_type(source));
        each.source_id = source.id;
        // The same transform of the same column has one ID in all specs, and a name has one ID.
        std::set<std::string> taken;
        for (const auto& [number, spec] : format.specs) {
            for (const auto& known : spec.fields) {
                taken.insert(known.name);
                if (known.source_id == source.id && known.applies == each.applies &&
                    known.width == each.width)
                    each = known;
            }
        }
        if (each.id != 0) continue;
        each.id = ++last_id;
        each.name = partition_name(each, source.name);
        while (taken.contains(each.name) ||
               (each.name != source.name && format.schema.position_of(each.name)))
            each.name += '_';
    }
    format.last_partition_id = last_id;
    const auto same = std::ranges::find(format.specs, fields,
                                        [](const auto& each) { return each.second.fields; });
    format.spec_id = same != format.specs.end() ? same->first
                     : format.specs.empty()     ? 0
                                                : format.specs.rbegin()->first + 1;
    format.specs[format.spec_id] = {format.spec_id, std::move(fields)};
    return {};
}

}  // namespace weir::connectors::iceberg
