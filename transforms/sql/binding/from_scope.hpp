// from_scope: the names that the FROM of one select provides. Pure; used only while binding.
//
// A name is looked up among the known columns of this select and of those around it, then among
// the tables, and then in the tables whose columns only a record can tell.
#pragma once

#include "transforms/sql/records/record_row.hpp"
#include "transforms/sql/row_steps.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

// Of a select list, and of the record's columns that a statement reads.
inline constexpr std::size_t columns_max = 5000;

// For the expressions that a scope builds by itself, whose calls nobody has written.
class no_names final : public scope {
    result<found_column> find(std::span<const std::string>, int at) override {
        return refuse(at, "there are no columns");
    }
};

class topic_subqueries;

// What all selects of one statement share.
struct statement_state {
    record_row row;
    connect::data::arena constants = {};
    std::size_t rows = 0;  // see row_steps
    bool has_topic = false;
    std::size_t loops = 0;
    std::size_t size = 0;                   // of the inner selects, as often as each is bound
    topic_subqueries* innermost = nullptr;  // of the selects that are being bound

    result<void> grow(std::size_t nodes, int at);
};

// The steps of a statement or of a subquery while they are bound. A subquery in FROM usually has
// none of its own: it adds to the steps of the select around it.
struct step_builder {
    row_steps& into;
    step_builder* outer = nullptr;
    std::size_t level_needed = 0;        // the last step that a name has referred to
    std::vector<expression> reads = {};  // the values from outside that names have referred to
    std::vector<expression> where = {};

    std::size_t last_level() const { return into.steps.size() - 1; }
};

enum class column_kind : std::uint8_t {
    value,
    members,  // all members of the JSON object `value`
    record,   // all columns of the record
    hidden    // the columns of `source` that * omits
};

// How surely a topic has a column.
enum class column_match : std::uint8_t { none, possible, assumed, known, preferred };

// The columns of one of several topics that exist only once a statement names them.
class open_columns {
  public:
    virtual ~open_columns() = default;
    virtual column_match match(std::string_view name) const = 0;
    virtual result<found_column> find(std::span<const std::string> names, int at) = 0;
};

// Binds the subqueries that read topics.
class topic_subqueries {
  public:
    virtual ~topic_subqueries() = default;
    virtual result<expression> bind_topic_subquery(const syntax_node& of) = 0;
    virtual result<expression> bind_topic_comparison(const syntax_node& of, binder& with) = 0;
    // Sees the value of each name. True if it has replaced columns of an enclosing select in it.
    virtual bool take_outer(expression& value) = 0;
};

struct table_column {
    column_kind kind = column_kind::value;
    std::string name = {};
    bool is_written = false;    // the name, by AS or a column list
    bool is_from_star = false;  // another column of that name in its select replaces it
    expression value = {};
    // The step from which the value is valid. Null: always.
    step_builder* owner = nullptr;
    std::size_t level = 0;
    open_columns* source = nullptr;
    bool is_merged = false;                        // by USING, so that only table.name reads it
    std::vector<std::string> merged_members = {};  // the same for members; * omits them
};

enum class table_kind : std::uint8_t {
    topic,
    select,
    function,
    value  // a function with one column and no column list: f.x may be a member of that value
};

struct from_table {
    table_kind kind = table_kind::select;
    std::string alias = {};
    bool has_alias = true;  // false: `alias` is the name of the topic or the function
    std::vector<table_column> columns = {};
    std::optional<table_column> number = {};  // of an outer join: null in its row of nulls
    std::string short_alias = {};             // "orders" for the topic shop.public.orders
};

class from_scope final : public scope {
  public:
    // `outer` is the innermost select whose FROM this one may read.
    from_scope(statement_state& state, step_builder& steps, from_scope* outer, int level)
        : state(state), steps(steps), outer(outer), level(level) {}

    result<found_column> find(std::span<const std::string> names, int at) override;
    result<found_column> find_row(std::span<const std::string> names, int at) override;
    result<expression> bind_subquery(const syntax_node& of, int at) override;
    std::optional<result<expression>> bind_topic_comparison(const syntax_node& of,
                                                            binder& with) override;
    bool declares(std::string_view name) const override;
    void note_call(std::string_view name, std::span<const expression> arguments) override;
    bool is_bit_string(const expression& of) const override { return state.row.is_bit_string(of); }
    void complete_constant(expression& of) override { state.row.complete_constant(of); }

    result<void> add_table(from_table table, int at);
    // The columns of * or table.*; nothing if `of` is something else.
    std::optional<std::vector<table_column>> star_columns(const syntax_node& of) const;
    // A name that only this scope understands, for a rewritten select list.
    // `fields` are the columns that (name).* stands for.
    syntax_node reference_to(table_column column, int at, std::vector<table_column> fields = {});
    // A column that is computed at most once for each row of the loops so far.
    table_column computed_column(const expression& value);
    // What a column of kind `record` stands for. `needs_all` adds the unchanged values that the
    // source has omitted, so that reading them fails.
    result<std::vector<table_column>> record_columns(int at, bool needs_all = false);
    result<expression> whole_row(const from_table& table, int at);

    std::vector<from_table>& tables() { return tables_; }
    // A column of some of the tables, as USING names it.
    result<found_column> find_among(std::span<const from_table> tables, const std::string& name,
                                    int at);

    topic_subqueries* subqueries = nullptr;
    statement_state& state;
    step_builder& steps;
    from_scope* const outer;
    const int level;

  private:
    using names_view = std::span<const std::string>;
    using tables_view = std::span<const from_table>;
    using lookup = std::optional<result<found_column>>;
    struct reference {
        table_column column;
        std::vector<table_column> fields;
    };

    result<found_column> find_name(names_view names, int at, bool prefers_row);
    result<found_column> find_qualified(const from_table& table, names_view names, int at);
    lookup find_known(tables_view tables, names_view names, int at);
    lookup find_open(tables_view tables, names_view names, int at);
    lookup find_in_sources(tables_view tables, names_view names, int at, column_match least);
    result<found_column> find_in_record(names_view names, int at);
    result<found_column> find_table_row(const from_table& table, int at);
    const from_table* table_named(std::string_view name) const;
    // For the first part of a longer name.
    const from_table* qualifier_named(std::string_view name) const;
    const reference* reference_of(std::string_view name) const;
    std::optional<std::vector<table_column>> row_fields(const syntax_node& of) const;
    bool schema_has(std::string_view name) const;
    void add_names(tables_view tables, std::vector<std::string_view>& into) const;
    from_scope* owner_of(const from_table& table);
    void count_name_in(from_scope* owner);
    void warn_of_member_named_like_column(names_view names, int at);
    found_column use(const table_column& column);

    std::vector<from_table> tables_;
    std::vector<reference> references_;
};

// The x of x.* and (x).*
std::optional<syntax_node> starred_object(const syntax_node& of);

}  // namespace weir::transforms::sql
