#include "connectors/postgres/sink/row_statement.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres {
namespace {

class statement_builder {
  public:
    statement_builder(const target_table& table, std::span<const std::size_t> key,
                      const statement_row& sample)
        : table_(table), key_(key), sample_(sample) {}

    row_statement build(row_action action) {
        switch (action) {
            case row_action::insert:
            case row_action::restore:
                out_.sql = insert(action == row_action::restore);
                break;
            case row_action::update:
            case row_action::update_counted:
                out_.sql = update(action == row_action::update);
                break;
            case row_action::remove:
                out_.sql = " WHERE " + matches();
                out_.sql.insert(0, "DELETE FROM " + table_.reference + " t USING " + input());
                break;
            case row_action::hold:
                out_.sql = hold();
                break;
            case row_action::locate:
                out_.sql = locate();
                break;
        }
        const bool ignores_numbers = action == row_action::insert || action == row_action::remove ||
                                     action == row_action::update_counted;
        out_.is_numbered = !ignores_numbers || out_.arrays.empty();
        return std::move(out_);
    }

  private:
    using texts = std::vector<std::string>;

    // Adds a parameter, so input() must be called after it.
    std::string element(row_statement::array from, const std::string& type) {
        out_.arrays.push_back(from);
        return "s.c" + std::to_string(out_.arrays.size() + 1) + "::" + type;
    }
    std::string value(std::size_t column) {
        return element({&statement_row::values, column}, table_.columns[column].cast_type);
    }
    // In a select list, unnest() needs no intermediate store.
    std::string input() const {
        std::string out = "(SELECT pg_catalog.unnest($1::int8[]) n";
        for (std::size_t number = 2; number < out_.arrays.size() + 2; ++number) {
            const auto digits = std::to_string(number);
            out.append(", pg_catalog.unnest($").append(digits).append("::text[]) c").append(digits);
        }
        return out + ") s";
    }
    static std::string numbers_of(const std::string& statement) {
        return "WITH done AS (" + statement + ") SELECT pg_catalog.array_agg(n) AS found FROM done";
    }

    // ANY cannot be merged or hashed. With sequential scans off, that leaves only the index, even
    // if the statistics say that the table is empty.
    std::string matches() {
        if (key_.empty()) {
            const auto table = element({&statement_row::match, 0}, "oid");
            return "t.tableoid = " + table +
                   " AND t.ctid = " + element({&statement_row::match, 1}, "tid");
        }
        return base::join(key_, " AND ", [&](std::size_t index) {
            const auto& column = table_.columns[index];
            const auto stored = "t." + column.quoted;
            if (sample_.match[index].is == cell_state::null) return stored + " IS NULL";
            const auto wanted = element({&statement_row::match, index}, column.cast_type);
            return stored + "::" + column.cast_type + " " + column.equals +
                   (column.is_array ? " " + wanted : " ANY (ARRAY[" + wanted + "])");
        });
    }

    bool is_held(std::size_t column) const {
        return sample_.values[column].is_kept() && !table_.columns[column].is_generated;
    }

    std::string insert(bool restores) {
        texts names;
        texts values;
        std::size_t held = 0;
        for (std::size_t index = 0; index < table_.columns.size(); ++index) {
            const auto& column = table_.columns[index];
            if (sample_.values[index].is_given() && !column.is_generated)
                values.push_back(value(index));
            else if (restores && is_held(index))
                values.push_back("h.cells[" + std::to_string(++held) + "]::" + column.cast_type);
            else
                continue;
            names.push_back(column.quoted);
        }
        return "INSERT INTO " + table_.name.quoted() +
               (names.empty() ? "" : " (" + base::join(names, ", ") + ")") +
               " OVERRIDING SYSTEM VALUE SELECT " + base::join(values, ", ") + " FROM " + input() +
               (restores ? " JOIN pg_temp.weir_held h ON h.n = ANY (ARRAY[s.n])" : "");
    }

    // A GENERATED ALWAYS column cannot be set, so a row in which it differs is not found.
    std::string update(bool returns_numbers) {
        texts assignments;
        auto condition = matches();
        for (std::size_t index = 0; index < table_.columns.size(); ++index) {
            const auto& column = table_.columns[index];
            const auto& cell = sample_.values[index];
            if (cell.is_kept() || column.is_generated || std::ranges::count(key_, index) > 0)
                continue;
            const auto equality =
                column.quoted + " = " + (cell.is_given() ? value(index) : "DEFAULT");
            if (column.is_always_identity)
                condition += " AND (t." + equality + ") IS TRUE";
            else
                assignments.push_back(equality);
        }
        const auto rest = input() + " WHERE " + condition;
        if (assignments.empty()) {
            const auto query = "SELECT s.n FROM " + table_.reference + " t, " + rest;
            return returns_numbers ? numbers_of(query) : query;
        }
        const auto statement = "UPDATE " + table_.reference + " t SET " +
                               base::join(assignments, ", ") + " FROM " + rest;
        return returns_numbers ? numbers_of(statement + " RETURNING s.n") : statement;
    }

    std::string hold() {
        texts cells;
        for (std::size_t index = 0; index < table_.columns.size(); ++index) {
            if (is_held(index)) cells.push_back("t." + table_.columns[index].quoted + "::text");
        }
        const auto condition = matches();
        return numbers_of("INSERT INTO pg_temp.weir_held SELECT s.n, ARRAY[" +
                          base::join(cells, ", ") + "]::text[] FROM " + table_.reference + " t, " +
                          input() + " WHERE " + condition + " RETURNING n");
    }

    // Rows are compared as text, because some types have no equality and others ignore differences.
    // A condition on one plain column spares most of these conversions.
    std::string locate() {
        texts stored;
        texts wanted;
        std::string filter;
        for (std::size_t index = 0; index < table_.columns.size(); ++index) {
            const auto& column = table_.columns[index];
            if (!sample_.values[index].is_given() || column.is_generated) continue;
            stored.push_back("t." + column.quoted);
            wanted.push_back(element({&statement_row::values, index}, column.declared_type));
            const auto& type = column.declared_type;
            if (!filter.empty() || (type != "integer" && type != "bigint" && type != "uuid"))
                continue;
            filter = "(" + stored.back() + " IS NULL OR " + stored.back() +
                     " IN (SELECT pg_catalog.unnest($" + std::to_string(out_.arrays.size() + 1) +
                     "::text[])::" + type + ")) AND ";
        }
        const auto image = "ROW(" + base::join(stored, ", ") + ")::text COLLATE \"C\"";
        const std::string ranked =
            "(SELECT *, row_number() OVER (PARTITION BY image) AS rank FROM ";
        return "WITH wanted AS (SELECT s.n, ROW(" + base::join(wanted, ", ") +
               ")::text COLLATE \"C\" AS image FROM " + input() +
               "), stored AS (SELECT t.tableoid, t.ctid, " + image + " AS image FROM " +
               table_.reference + " t WHERE " + filter + image +
               " IN (SELECT image FROM wanted) FOR UPDATE OF t) SELECT n, tableoid, ctid FROM " +
               ranked + "wanted) w JOIN " + ranked + "stored) f USING (image, rank)";
    }

    const target_table& table_;
    std::span<const std::size_t> key_;
    const statement_row& sample_;
    row_statement out_;
};

}  // namespace

row_statement statement_for(row_action action, const target_table& table,
                            std::span<const std::size_t> key, const statement_row& sample) {
    return statement_builder(table, key, sample).build(action);
}

std::string copy_target(const target_table& table, sink_row sample) {
    std::vector<std::string> names;
    for (std::size_t index = 0; index < sample.size(); ++index) {
        if (sample[index].is_given()) names.push_back(table.columns[index].name);
    }
    return table.name.quoted() + " (" + quoted_list(names) + ")";
}

}  // namespace weir::connectors::postgres
