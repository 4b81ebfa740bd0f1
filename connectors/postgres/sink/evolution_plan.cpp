#include "connectors/postgres/sink/evolution_plan.hpp"

#include <algorithm>
#include <span>

#include "base/text/lists.hpp"
#include "connectors/postgres/sink/part_sql.hpp"
#include "connectors/postgres/sink/rename_plan.hpp"

namespace weir::connectors::postgres {
namespace {

// The expression that converts a stored value for records without exact types.
std::string coarse_cast(const target_column& stored, const std::string& quoted,
                        const std::string& type) {
    // A text column gets the new values as the texts of their documents.
    const bool has_documents = stored.declared_type == "json" || stored.cast_type == "text" ||
                               stored.cast_type.starts_with("character varying");
    if (type == "jsonb" && !has_documents) return "to_jsonb(" + quoted + ")";
    // Records have no session, so their local times are read in UTC.
    const bool changes_zone = stored.cast_type.starts_with("timestamp") &&
                              type.starts_with("timestamp") && !type.ends_with("[]") &&
                              stored.cast_type.contains("without") != type.contains("without");
    return changes_zone ? quoted + " AT TIME ZONE 'UTC'" : quoted + "::" + type;
}

// Postgres casts a boolean or bits only to some types of numbers. Empty for other changes.
std::string integer_cast(const target_column& stored, const std::string& quoted,
                         const std::string& type) {
    if (type != "smallint" && type != "bigint" && !type.starts_with("numeric")) return "";
    if (stored.declared_type == "boolean") return quoted + "::integer";
    return stored.family == type_family::bit ? quoted + "::bigint" : "";
}

// Postgres has no cast between numbers and times, or between bytes and decimals.
bool lacks_cast(const target_column& stored, std::string_view type) {
    const auto is_time = [](std::string_view name) {
        return name.starts_with("time") || name == "date";
    };
    const bool is_array = type.ends_with("[]");
    if (is_array) type.remove_suffix(2);
    if (stored.family == type_family::number) return is_time(type);
    if (stored.family == type_family::bytea) return type.starts_with("numeric") || is_array;
    if (stored.family == type_family::decimal) return type == "bytea";
    return is_time(stored.cast_type.substr(0, stored.cast_type.find('['))) &&
           (type == "bigint" || type == "integer");
}

class evolution_planner : plan_draft {
  public:
    explicit evolution_planner(const evolution_input& input)
        : plan_draft(input),
          is_full_(input.mode == evolution_mode::full || input.mode == evolution_mode::mirror) {}

    evolution_plan run() {
        if (in_.table == nullptr) {
            create();
        } else if (in_.mode == evolution_mode::none || in_.mode == evolution_mode::tables ||
                   !in_.table->is_table) {
            require_columns();
        } else {
            alter();
        }
        return std::move(out_);
    }

  private:
    std::string described(const outline_column& column) const {
        return "column " + column.name + " of table " + in_.name.text();
    }
    // The collation of such a column affects the partition bounds, and cannot be changed later.
    bool is_in_partition_key(const outline_column& column) const {
        return in_.now.parents && std::ranges::any_of(*in_.now.parents, [&](const auto& each) {
                   return each.partitioning.contains(column.name);
               });
    }
    // The COLLATE clause of a new column; may be empty.
    std::string collation_of(const outline_column& column) const {
        if (column.collation.empty()) return "";
        auto clause = " COLLATE " + column.collation;
        const bool is_mirror = in_.mode == evolution_mode::mirror;
        if (is_in_partition_key(column))
            return is_mirror || in_.has_collation(column.collation) ? clause : "";
        if (!is_mirror || column.nondeterministic == nondeterminism::later) return "";
        return in_.has_collation(column.collation) ? clause : "";
    }
    std::string declaration(const outline_column& column) const {
        return quote(column.name) + " " + in_.type_of(column) + collation_of(column);
    }
    std::string key_constraint(bool has_primary_key) const {
        const bool is_primary =
            !has_primary_key && !in_.now.has_nullable_key && !keeps_former_rows_;
        return (is_primary ? "PRIMARY KEY (" : "UNIQUE (") + quoted_list(in_.now.key) + ")";
    }
    // If a publication of the target has the table, Postgres refuses updates and deletes without
    // it.
    void add_replica_identity() {
        add("ALTER TABLE " + in_.name.quoted() + " REPLICA IDENTITY FULL");
    }

    // A former parent may have changed the types since the last definition of the former table.
    bool is_replaced() const {
        return in_.mode == evolution_mode::mirror && is_exact_ && in_.before->id != in_.now.id;
    }

    std::string create_statement() const {
        const auto create = "CREATE TABLE " + in_.name.quoted();
        const auto* parent = in_.parent;
        const bool parent_has_key = parent != nullptr && !parent->unique_indexes.empty();
        const bool inherits_key =
            parent_has_key && (!in_.now.primary_key || parent->index_for(in_.now.key) != nullptr);
        const bool has_key = !in_.now.key.empty() && !in_.keeps_history && !inherits_key;
        const auto key = has_key ? ", " + key_constraint(parent_has_key) : "";
        if (parent == nullptr) {
            const auto declare = [&](const outline_column& each) { return declaration(each); };
            return create + " (" + base::join(in_.now.columns, ", ", declare) + key + ")";
        }
        // table_tree attaches it, which may have to wait for other changes, and blocks no reader.
        if (in_.now.parents && in_.mode != evolution_mode::none &&
            in_.mode != evolution_mode::columns && in_.mode != evolution_mode::tables)
            return create + " (LIKE " + parent->name.quoted() +
                   " INCLUDING ALL EXCLUDING IDENTITY" + key + ")";
        return create + " PARTITION OF " + parent->name.quoted() + " " + in_.now.bound;
    }

    // The definitions of the siblings may not show yet that the source has dropped NOT NULL.
    void allow_nulls_in_parent() {
        for (const auto& each : in_.parent->columns) {
            const auto* column = in_.now.find(each.name);
            if (!each.is_required || !in_.now.is_exact || column == nullptr || column->is_required)
                continue;
            const auto* key = in_.parent->primary_key();
            if (key == nullptr || std::ranges::count(key->columns, each.name) == 0)
                add("ALTER TABLE " + in_.parent->owner_of(each) + " ALTER COLUMN " + each.quoted +
                    " DROP NOT NULL");
        }
    }

    // The source may have changed the parent's column types while it had no partition.
    void retype_parent() {
        for (const auto& each : in_.parent->columns) {
            const auto* column = in_.now.find(each.name);
            if (column == nullptr || each.is_generated || column->is_hidden) continue;
            const auto type = in_.type_of(*column);
            if (without_public(type) == without_public(each.declared_type)) continue;
            const auto change = "ALTER TABLE " + in_.parent->owner_of(each) + " ALTER COLUMN " +
                                each.quoted + " TYPE " + type;
            auto cast = change + " USING " + each.quoted;
            out_.steps.push_back({{change, cast.append("::text::").append(type)}});
        }
    }

    void create() {
        auto sql = create_statement();
        const bool is_off = in_.mode == evolution_mode::none;
        if (is_off || in_.mode == evolution_mode::columns) {
            out_.obstacle = "table " + in_.name.text() +
                            " does not exist, and schema.evolution is \"" +
                            (is_off ? "none" : "columns") + "\"; run: " + sql + ";";
            return;
        }
        if (in_.parent != nullptr && in_.mode == evolution_mode::mirror) allow_nulls_in_parent();
        if (in_.parent != nullptr && is_full_ && in_.now.is_first_partition) retype_parent();
        add(std::move(sql));
        const bool has_key = !in_.now.key.empty();
        if (has_key && in_.keeps_history && (in_.has_events || in_.now.is_view))
            add("CREATE INDEX ON " + in_.name.quoted() + " (" + quoted_list(in_.now.key) + ")");
        if (in_.has_events && (!has_key || in_.keeps_history || in_.now.has_nullable_key))
            add_replica_identity();
    }

    void require_columns() {
        std::vector<std::string> additions;
        for (const auto& each : in_.now.columns) {
            if (!in_.table->index_of(each.name))
                additions.push_back("ADD COLUMN " + declaration(each));
            else if (in_.before != nullptr && in_.table->is_table)
                fill_from_alias(each, counterpart(each, in_.before));
        }
        if (additions.empty()) return;
        out_.obstacle = "table " + in_.name.text() +
                        " lacks columns that the sink may not add (schema.evolution); "
                        "list them in field.exclude.list, or run: " +
                        alter_ + base::join(additions, ", ") + ";";
    }

    void alter() {
        keeps_former_rows_ = has_rows_of_former_view();
        if (keeps_former_rows_ && !report_former_rows()) return;
        const auto former_keys = outdated_keys();
        for (const auto* each : former_keys)
            add("ALTER TABLE " + (each->owner.empty() ? in_.name.quoted() : each->owner) +
                " DROP CONSTRAINT " + quote(each->constraint));
        if (is_exact_ && is_full_ && may_rename_columns(*in_.table, in_.now)) {
            drop_columns();
            rename_columns(*this);
        } else if (is_exact_) {
            copy_renamed_columns(*this);
        }
        for (const auto& each : in_.now.columns) {
            const auto* earlier = counterpart(each, in_.before);
            const bool was_stored = stored(each.name) != nullptr;
            if (stored(each.name) == nullptr && earlier != nullptr && !is_partition_)
                report_lost(each);
            else if (stored(each.name) == nullptr)
                add_with_aliases(each);
            else if (earlier == nullptr && is_exact_)
                reset_column(each);
            else if (earlier != nullptr && (!earlier->has_type_of(each) || is_replaced()) &&
                     !keeps_wider_type(each))
                retype(*earlier, each);
            // The last definition was that of a shard which has added the column earlier.
            if (was_stored && earlier != nullptr && is_exact_ && in_.has_other_writers &&
                in_.before->id != in_.now.id && each.is_required && earlier->is_required)
                reset_column(each);
            if (was_stored && in_.before != nullptr) fill_from_alias(each, earlier);
            const bool is_key = std::ranges::count(in_.now.key, each.name) > 0;
            if (is_exact_ && earlier != nullptr && earlier->is_required && !each.is_required &&
                !is_key)
                allow_null(each.name);
        }
        std::erase_if(out_.later.unused, [&](const auto& name) { return in_.now.find(name); });
        if (in_.before != nullptr) release_columns();
        const bool lacks_new_key = is_exact_ && !is_same_key(in_.before->key, in_.now.key) &&
                                   !in_.table->has_index_for(in_.now.key);
        if (!former_keys.empty() || lacks_new_key) replace_keys(former_keys);
    }

    void replace_keys(const std::vector<const unique_index*>& former_keys) {
        const auto stays = [&](const unique_index* index) {
            return index != nullptr && std::ranges::count(former_keys, index) == 0;
        };
        if (is_exact_ && !former_keys.empty() && in_.now.key.empty()) add_replica_identity();
        if (!in_.now.key.empty() && !in_.keeps_history && !stays(in_.table->index_for(in_.now.key)))
            add_key(stays(in_.table->primary_key()));
        const auto primary_key = in_.now.primary_key.value_or(std::vector<std::string>());
        for (const auto* each : former_keys) {
            for (const auto& name : each->columns) {
                const bool is_key =
                    std::ranges::count(in_.now.key, name) + std::ranges::count(primary_key, name) >
                    0;
                if (needs_null_key() || !is_key) allow_null(name);
            }
        }
    }

    void add_key(bool has_primary_key) {
        const auto sql =
            "ALTER TABLE " + in_.name.quoted() + " ADD " + key_constraint(has_primary_key);
        add(sql);
        const bool are_rows_replaced = in_.now.replaces_rows && in_.has_only_source_rows;
        if (in_.keys != key_change::may_delete_rows && !are_rows_replaced) return;
        out_.steps.back().statements.push_back("DELETE FROM " + in_.table->reference + "; " + sql);
    }

    bool needs_null_key() const {
        return keeps_former_rows_ || (in_.now.is_view && in_.now.has_nullable_key);
    }

    // After an edit of a view's key, tombstones remove all rows but those of closed windows. If the
    // view has neither gained nor lost a key column, the record is just unlike the others.
    bool has_rows_of_former_view() const {
        if (!in_.now.is_view || in_.is_empty || in_.before == nullptr) return false;
        if (in_.now.key.empty() || in_.table->index_for(in_.now.key) != nullptr) return false;
        const auto* index = in_.table->index_for(in_.before->key);
        if (index == nullptr || index->constraint.empty()) return false;
        const auto is_in_one = [&](const std::string& name) {
            const auto* earlier = in_.before->find(name);
            return (earlier == nullptr || earlier->is_absent) != (in_.now.find(name) == nullptr);
        };
        return std::ranges::any_of(in_.now.key, is_in_one) ||
               std::ranges::any_of(in_.before->key, is_in_one);
    }

    // Returns whether the rows can stay. They are sure to be unique only if the key has grown.
    bool report_former_rows() {
        const auto text = "the view's key is now (" + quoted_list(in_.now.key) + "), but table " +
                          in_.name.text() +
                          " has rows with the former key, such as those of closed windows; ";
        for (const auto& name : in_.before->key) {
            if (std::ranges::count(in_.now.key, name) > 0) continue;
            if (in_.are_rows_uncommitted) {
                add("DELETE FROM " + in_.table->reference);
                out_.warnings.push_back(text + "this load leaves them out");
                return true;
            }
            out_.obstacle = text +
                            "copy them if you need them, then reset the sink or run: DELETE FROM " +
                            in_.name.quoted() + ";";
            return false;
        }
        out_.warnings.push_back(text + "they stay, with null in the added columns");
        return true;
    }

    // A primary key cannot hold the group of nulls.
    const unique_index* outdated_key_of_view() const {
        const auto& table = *in_.table;
        const auto* index = table.index_for(in_.now.key);
        const auto is_required = [&](const std::string& name) {
            return table.columns[*table.index_of(name)].is_required;
        };
        if ((in_.is_empty || keeps_former_rows_) && in_.before != nullptr && index == nullptr)
            index = table.index_for(in_.before->key);
        else if (index == nullptr || !needs_null_key() ||
                 !std::ranges::all_of(index->columns, is_required))
            return nullptr;
        return index == nullptr || index->constraint.empty() ? nullptr : index;
    }

    // The constraints on the earlier key and primary key that the source no longer has.
    std::vector<const unique_index*> outdated_keys() const {
        std::vector<const unique_index*> out;
        if (in_.now.is_view) {
            if (const auto* index = outdated_key_of_view()) out.push_back(index);
            return out;
        }
        if (!is_exact_ && (in_.keys == key_change::waits || in_.now.key.empty())) return out;
        for (const auto& key :
             {in_.before->key, in_.before->primary_key.value_or(in_.before->key)}) {
            if (is_same_key(key, in_.now.key)) continue;
            const bool is_primary = in_.now.primary_key && is_same_key(key, *in_.now.primary_key);
            for (const auto& each : in_.table->unique_indexes) {
                if (each.constraint.empty() || !std::ranges::is_permutation(each.columns, key))
                    continue;
                if (is_primary || is_of_source(each) || std::ranges::count(out, &each) > 0)
                    continue;
                out.push_back(&each);
            }
        }
        return out;
    }

    bool is_of_source(const unique_index& index) const {
        return !index.is_primary && in_.now.parts &&
               std::ranges::count(*in_.now.parts, index.constraint, &table_part::name) > 0;
    }

    // Whether the earlier columns, after their renames, are the later ones.
    bool is_same_key(std::vector<std::string> earlier, std::span<const std::string> later) const {
        for (auto& name : earlier) {
            const auto* column = in_.before->find(name);
            if (!is_full_ || column == nullptr) continue;
            const auto* now = counterpart(*column, &in_.now);
            name = now == nullptr ? "" : now->name;
        }
        return std::ranges::is_permutation(earlier, later);
    }

    void drop_columns() {
        for (const auto& each : in_.before->columns) {
            if (counterpart(each, &in_.now) != nullptr || stored(each.name) == nullptr) continue;
            if (in_.keeps_columns && in_.now.find(each.name) == nullptr) continue;
            if (in_.later.may_keep(*stored(each.name), *in_.table, *in_.before)) {
                out_.later.unused.insert(each.name);
                continue;
            }
            // A rule may hide the column in this table alone.
            if (is_shared(each.name) && std::ranges::count(in_.now.omitted, each.number) > 0)
                continue;
            // Its children may keep the column, so their own definitions decide. But a new column
            // of that name would merge with theirs.
            if (in_.table->has_children && stored(each.name)->owner.empty() &&
                in_.now.find(each.name) == nullptr) {
                add("ALTER TABLE " + in_.table->reference + " DROP COLUMN " + quote(each.name));
                stored(each.name)->name.clear();
                continue;
            }
            note_change(each.name, "");
            out_.dropped_columns.push_back(each.name);
            const bool is_inherited = is_shared(each.name) && !is_partition_;
            drop_column(each.name);
            if (is_inherited && in_.now.find(each.name) != nullptr)
                out_.steps.back().of_children = out_.shared_changes.back();
            else if (is_inherited)
                out_.steps.back().of_parents = each.name;
        }
    }

    // Adding it again would leave the old rows without their values.
    void report_lost(const outline_column& column) {
        out_.obstacle = described(column) +
                        " is missing in the target. Rename it back if it was renamed, list it in "
                        "field.exclude.list, or add it and then fill it with weir snapshot: " +
                        alter_ + "ADD COLUMN " + declaration(column) + ";";
    }

    // A default that is not volatile fills the old rows without a rewrite.
    void add_column(const outline_column& column) {
        const auto type = in_.type_of(column);
        const auto plain =
            alter_ + "ADD COLUMN " + quote(column.name) + " " + type + collation_of(column);
        if (!column.missing) return add(plain);
        out_.steps.push_back({{plain + " DEFAULT current_setting('weir.missing')::" + type + "; " +
                               alter_ + "ALTER COLUMN " + quote(column.name) + " DROP DEFAULT"},
                              column.missing});
        // A step of `smt` may have given the field a type that its default does not have.
        if (in_.now.is_exact) return;
        out_.steps.back().statements.push_back(plain);
        out_.steps.back().loss = "the existing rows lack the default of the new " +
                                 described(column) + ", which is no valid " + type +
                                 "; update them, or run weir reset";
    }

    void add_with_aliases(const outline_column& column) {
        add_column(column);
        const auto* former = alias_of(column, nullptr);
        if (former != nullptr && former->declared_type == in_.type_of(column))
            add(copy_alias(*former, column));
    }

    // For a column that the table has, but that the last records lacked.
    void fill_from_alias(const outline_column& column, const outline_column* earlier) {
        const auto* former = alias_of(column, in_.before);
        // Another writer may have filled the column already.
        if (former == nullptr || !in_.is_only_feed || !in_.table->missing_grants.empty()) return;
        const auto& existing = *stored(column.name);
        if (existing.declared_type != former->declared_type || existing.is_generated) return;
        const auto* last = in_.before->find(former->name);
        if (last->type != column.type) return;
        // Any other alias would overwrite values that only this column has.
        if (earlier != nullptr && earlier->successor != former->name) return;
        auto sql = copy_alias(*former, column);
        // A default cannot be told from a value that another sink has written.
        if (earlier == nullptr) sql += " WHERE " + existing.quoted + " IS NULL";
        // Without a default, a value beside a null is that of another writer.
        const auto* differs = existing.has_default || existing.is_required
                                  ? "::text IS DISTINCT FROM "
                                  : "::text <> ";
        out_.updates.push_back({former->name, std::move(sql),
                                "SELECT FROM " + in_.table->reference + " WHERE " + former->quoted +
                                    differs + existing.quoted + "::text LIMIT 1"});
    }

    // The column with the values of a renamed field; null if there is none. If `last` is set, it
    // must be in that outline.
    const target_column* alias_of(const outline_column& column, const table_outline* last) const {
        // Columns are added at the end, so the last one has the values of the others.
        const target_column* out = nullptr;
        for (const auto& each : columns_) {
            if (std::ranges::count(column.aliases, each.name) > 0 && !in_.now.find(each.name) &&
                (last == nullptr || last->find(each.name)))
                out = &each;
        }
        return out;
    }

    // Older records are read under the new name of a field, so older rows get it too. The former
    // column stays, because another topic may still write it. Another type needs Avro's own
    // conversion, and is left to uncopied_aliases_of().
    std::string copy_alias(const target_column& former, const outline_column& column) {
        out_.copied_aliases[former.name] = column.name;
        return "UPDATE " + in_.table->reference + " SET " + quote(column.name) + " = " +
               quote(former.name);
    }

    // A new column whose name the target has already, perhaps with the values of a dropped one.
    void reset_column(const outline_column& column) {
        const auto& existing = *stored(column.name);
        auto type = existing.cast_type;
        // A relative may have added it with a type that the source has changed since.
        const bool is_of_relative = in_.mode == evolution_mode::mirror && is_shared(column.name);
        if ((is_of_relative || out_.later.unused.contains(column.name)) &&
            existing.declared_type != in_.type_of(column) && !keeps_wider_type(column)) {
            retype({.name = column.name, .type = existing.declared_type}, column);
            type = in_.type_of(column);
        }
        if (out_.later.unused.contains(column.name) && !column.missing) allow_null(column.name);
        if (existing.is_generated || existing.is_always_identity ||
            (existing.is_required && !column.missing))
            return;
        if (in_.has_other_writers && (!column.missing || column.change == column_ddl::none)) return;
        const auto value = column.missing ? "current_setting('weir.missing')::" + type : "NULL";
        // Another shard may have added the column earlier, and written its own values since.
        const auto is_outdated =
            in_.has_other_writers ? " IS NULL" : "::text IS DISTINCT FROM " + value + "::text";
        out_.steps.push_back({{"UPDATE " + in_.table->reference + " SET " + quote(column.name) +
                               " = " + value + " WHERE " + quote(column.name) + is_outdated},
                              column.missing});
    }

    // A captured table's topic keeps the records of the former type.
    std::string rewrite_advice() const {
        std::string reset = "then reset the sink, which writes the values again";
        if (!in_.has_events) return reset;
        return "delete the table's topic, which loses its history; run `weir snapshot`, and " +
               reset;
    }

    // Another shard may be ahead, or may never narrow its column.
    bool keeps_wider_type(const outline_column& column) {
        return in_.has_other_writers && is_exact_ &&
               holds_values(column,
                            {.name = column.name, .type = stored(column.name)->declared_type});
    }

    void retype(const outline_column& earlier, const outline_column& column) {
        if (in_.before->is_exact != in_.now.is_exact) return;
        const auto& existing = *stored(column.name);
        const auto type = in_.type_of(column);
        if (existing.declared_type == type || existing.is_generated) return;
        const auto name = quote(column.name);
        const auto change =
            alter_for(column.name) + "ALTER COLUMN " + name + " TYPE " + type + " USING ";
        // Avro reads bytes as the text that they encode, but a cast writes hexadecimal digits.
        const bool is_decoded = existing.family == type_family::bytea && !in_.has_events;
        auto cast = change + (is_exact_ ? name + "::" + type : coarse_cast(existing, name, type));
        if (is_decoded && type == "text") cast = change + "convert_from(" + name + ", 'UTF8')";
        // A view's column is jsonb while its input has no record that would give its type.
        if (in_.now.is_view && earlier.type == "jsonb" && existing.declared_type == "jsonb") {
            out_.steps.push_back({{change + "(" + name + " #>> '{}')::" + type,
                                   alter_ + "ALTER COLUMN " + name + " TYPE jsonb"}});
            return;
        }
        // Avro rounds an integer that it promotes, as the cast does.
        const bool is_promoted =
            !in_.has_events && !in_.now.is_view &&
            (existing.declared_type == "integer" || existing.declared_type == "bigint") &&
            (type == "real" || type == "double precision");
        const bool can_follow =
            is_exact_ || is_promoted || (widens({existing.declared_type, type}) && !is_decoded);
        const bool is_encoded =
            type.starts_with("bytea") && existing.cast_type.starts_with("text") && !in_.has_events;
        // The JSON of a union names its branch.
        const bool is_nested =
            type == "jsonb" && !in_.has_events && !in_.now.is_view && existing.cast_type != "json";
        if (!is_exact_ && (lacks_cast(existing, type) || is_encoded || is_nested)) {
            out_.warnings.push_back(
                described(column) + " changed from " + earlier.type + " to " + column.type +
                " in the source, so values are rejected or keep the former type; to follow, run: " +
                change + "NULL; " + rewrite_advice());
            return;
        }
        if (!is_full_ || !can_follow) {
            if (auto by = integer_cast(existing, name, type); !by.empty()) cast = change + by;
            out_.warnings.push_back(
                described(column) + " changed from " + earlier.type + " to " + column.type +
                " in the source, so values may be rounded or rejected; to follow, run: " + cast +
                (can_follow ? "; with schema.evolution = \"full\", the sink follows such changes"
                            : ";"));
            return;
        }
        if (!existing.sequence.empty() && type == "bigint")
            add("ALTER SEQUENCE " + existing.sequence + " AS bigint");
        if (!is_exact_) return add(cast);
        // If no cast works, the source needed USING too, and so reads the table again.
        const auto drop = alter_for(column.name) + "ALTER COLUMN " + name + " DROP ";
        const auto bare = drop + "IDENTITY IF EXISTS; " + drop + "DEFAULT; " + change;
        out_.steps.push_back(
            {.statements = {cast, bare + name + "::" + type, bare + name + "::text::" + type,
                            bare + "NULL", drop + "NOT NULL; " + bare + "NULL"},
             .loss = described(column) + " cannot be converted to " + type +
                     "; it is null until the source has read the table again"});
        if (std::ranges::count(in_.now.key, column.name) == 0 || !in_.has_only_source_rows) return;
        // Only a mirror does not keep the rows of the partitions that the source has dropped.
        if (is_shared(column.name) && in_.mode != evolution_mode::mirror) return;
        // A key cannot be null, and the source replaces all rows because their keys have changed.
        auto& step = out_.steps.back();
        step.statements.resize(step.statements.size() - 2);
        step.statements.push_back(
            "DELETE FROM " +
            (is_shared(column.name) ? owner_of(column.name) : in_.table->reference) + "; " + bare +
            "NULL");
        step.loss = "the key " + described(column) + " cannot be converted to " + type +
                    "; the table is empty until the source has read it again";
    }

    // Columns that the records no longer have, and that remain in the target.
    void release_columns() {
        for (const auto& each : in_.before->columns) {
            if (in_.now.find(each.name) != nullptr || stored(each.name) == nullptr) continue;
            const bool is_key = std::ranges::count(in_.before->key, each.name) > 0;
            if (!is_key) allow_null(each.name);
            if (out_.copied_aliases.contains(each.name)) continue;
            if (in_.now.is_view)
                out_.warnings.push_back(described(each) +
                                        " is no longer in the view and keeps its values; run: " +
                                        alter_ + "DROP COLUMN " + quote(each.name) + ";");
            else if (!in_.now.is_exact && !in_.has_events)
                out_.warnings.push_back(described(each) +
                                        " is no longer in the records. If it was renamed, old rows "
                                        "lack the new column: copy their values with UPDATE");
            else if (!in_.now.is_exact)
                out_.warnings.push_back(
                    described(each) +
                    " is no longer in the records. If it was renamed, old rows "
                    "lack the new column: run weir snapshot, or capture with format = \"exact\"");
        }
    }

    bool is_full_;
    bool keeps_former_rows_ = false;
};

}  // namespace

// Without an order, its relatives may still have rows with the old names to write.
bool may_rename_columns(const target_table& table, const table_outline& now) {
    const auto is_inherited = [](const auto& each) { return !each.owner.empty(); };
    return now.is_ordered ||
           (!table.has_children && std::ranges::none_of(table.columns, is_inherited));
}

evolution_plan plan_evolution(const evolution_input& input) {
    return evolution_planner(input).run();
}

}  // namespace weir::connectors::postgres
