// tree_reader: the parse tree of one statement as syntax. tree_reader.cpp reads expressions,
// call_reader.cpp calls, and select_reader.cpp clauses. Part of the parser. Pure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "transforms/sql/syntax/parse_tree.hpp"
#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"
#include "transforms/sql/syntax/tokens.hpp"

namespace weir::transforms::sql {

struct parsed_text {
    std::string_view sql;
    std::span<const token> tokens;
    std::span<const int> try_casts;  // the positions of casts that were written as TRY_CAST
    std::span<const parse_tree> parts;
};

// Continues after what it refuses: the first problem counts.
class tree_reader {
  public:
    // The statement starts with the first token from byte `begin` on.
    tree_reader(const parsed_text& text, int begin);
    result<select_statement> statement(const parse_tree& tagged);

  private:
    using node = syntax_node;
    using select_pointer = std::shared_ptr<const select_statement>;
    static constexpr int depth_max = 500;

    // {"ColumnRef": {...}}
    struct tagged_node {
        std::string tag;
        const parse_tree& of;
    };
    // A query of WITH.
    struct common_table {
        select_origin origin;
        int height = 0;  // the depth that a reference to it adds
        bool is_used = false;
        std::optional<problem> misspelt = {};  // a topic with nearly its name
    };
    struct named_window {
        std::string name;
        std::vector<node> keys = {};
        int height = 0;
        std::size_t size = 0;
    };

    node refused(int at, std::string text);
    // At the first `keyword` from byte `from` on.
    void refuse_keyword(std::string_view keyword, int from, std::string text);
    std::span<const token> tokens_from(int at) const;
    // False if `levels` more are too deep.
    bool reaches(int levels);
    // Members that are objects must be read with this function; see parse_in_parts().
    const parse_tree& member(const parse_tree& of, std::string_view name) const;
    tagged_node only_member(const parse_tree& tagged) const;
    std::vector<std::string> strings(const parse_tree& list) const;
    std::vector<std::string> names(const parse_tree& list) const;

    node expression(const parse_tree& tagged);
    std::optional<node> optional(const parse_tree& of);
    node without_rows(node of);
    node plain_expression(const parse_tree& tagged);
    node over_all(node_kind kind, const parse_tree& list, int at);
    node column(const parse_tree& of, int at);
    int integer(const parse_tree& constant) const;
    node constant(const parse_tree& of, int at);
    node operation(const parse_tree& of, int at);
    node named_argument(const parse_tree& of, int at);
    written_type type(const parse_tree& of);
    node cast(const parse_tree& of, int at);
    node collate(const parse_tree& of, int at);
    node choice(const parse_tree& of, int at);
    node test(const std::string& tag, const parse_tree& of, int at);
    node indirection(const parse_tree& of);
    node subquery(const parse_tree& of, int at);

    node call(const parse_tree& of, int at);
    void add_sort_keys(const parse_tree& list, std::vector<node>& into);
    void read_over(const parse_tree& window, node& call);
    // With the frame. Starts with the keys of the window named `base`, if that is not empty.
    std::vector<node> window_keys(const parse_tree& of, const std::string& base);
    node frame(const parse_tree& window, std::int64_t options);
    void add_windows(const parse_tree& list);

    select_statement insert(const parse_tree& of);
    // `at` is a position at or before its first keyword.
    select_pointer inner_select(const parse_tree& tagged, int at);
    select_pointer nested_select(const parse_tree& of, int at);
    select_statement select(const parse_tree& of, int at);
    void refuse_clauses(const parse_tree& of, int at);
    void read_clauses(const parse_tree& of, select_statement& into);
    void read_union(const parse_tree& of, select_statement& into);
    void read_values(const parse_tree& rows, select_statement& into);
    select_order sort_key(const parse_tree& of);
    void add_common_tables(const parse_tree& with);
    void drop_common_tables(std::size_t kept);
    void add_origins(const parse_tree& tagged, select_statement& into);
    std::vector<select_origin> join_chain(const parse_tree& tagged, int at);
    select_origin origin(const parse_tree& tagged, int at);
    select_origin named_origin(const parse_tree& of);
    select_origin range_function(const parse_tree& of, int at);
    std::string topic_name(const parse_tree& of) const;

    const parsed_text& text_;
    int begin_ = 0;
    int depth_ = 0;
    int deepest_ = 0;
    int level_ = 0;         // of the current select
    std::size_t size_ = 0;  // of the current select so far
    std::vector<common_table> common_tables_;
    std::vector<named_window> windows_;  // of the current select
    std::size_t copied_nodes_ = 0;
    std::size_t row_nodes_ = 0;
    std::optional<problem> wrong_;
};

}  // namespace weir::transforms::sql
