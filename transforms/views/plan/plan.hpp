// plan: the statements of a transform as trees of relational operators. Pure.
//
// All operators share one row. Each value has its own place in it, a slot, so that expressions need
// no translation when they move in the tree, and operators copy nothing that they only pass on.
#pragma once

#include <array>
#include <deque>
#include <variant>

#include "connect/data/stateful_transform.hpp"
#include "transforms/sql/binding/group_binder.hpp"
#include "transforms/sql/result_column.hpp"
#include "transforms/streams/projection.hpp"
#include "transforms/views/plan/window_spec.hpp"
#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

namespace data = connect::data;
using sql::datum;
using sql::expression;
using sql::refuse;
using sql::result;

using slot = std::uint32_t;
using slots = std::vector<slot>;
inline constexpr slot no_slot = UINT32_MAX;
inline constexpr std::int64_t no_limit = INT64_MAX;

enum class input_kind : std::uint8_t { empty, table, stream };

// What the records of a topic have shown so far.
struct input_shape {
    std::string topic;
    input_kind kind = input_kind::empty;
    bool is_declared_table = false;  // by the driver, also without records
    sql::schema_pointer schema = {};
    std::vector<std::string> members = {};  // of the first record, if it has no types
    std::vector<std::string> key = {};
};

struct input_column {
    std::string name;
    value_type type = {};
    int at = -1;
};

// What the statements need of a topic.
struct input_use {
    input_shape shape;
    std::vector<input_column> columns = {};
    std::vector<sql::record_row::member_read> members = {};  // within `columns`
    std::size_t catalog_index = 0;                           // of its first column
    bool is_log = false;                                     // a statement reads _op or _before
    bool is_stream = false;
    bool is_timed = false;
    bool is_looked_up = true;     // its rows only fill the tables of lookups
    bool feeds_state = false;     // a rebuild must read it again
    bool needs_history = false;   // the result depends on all its records
    bool stores_lookups = false;  // state depends on what its rows found in a table at their time
};

struct ordered_slot {
    slot by;
    sort_order order = {};

    bool operator==(const ordered_slot&) const = default;
};

struct window_slots {
    slot end = no_slot;  // never null
    slots starts = {};   // the columns that are known to hold the bounds
    slots ends = {};
    slots session_keys = {};
    std::string definition = {};  // equal for windows with equal bounds
};

// What is known of the rows that a node yields.
struct relation {
    bool is_stream = false;    // no row is ever removed
    bool is_event = false;     // each row follows from the current record, and no state has changed
    bool is_in_order = false;  // each row is yielded when its window closes
    bool is_empty = false;     // for lack of records
    bool is_certain = true;    // the kind does not depend on an input without records
    bool is_one_row = false;   // at most
    bool key_may_repeat = false;
    bool has_parameters = false;  // it is computed for the domain of a subquery
    std::optional<window_slots> window = {};
    std::vector<slots> keys = {};         // each identifies a row; the first is preferred
    std::vector<ordered_slot> ties = {};  // decides the order where SQL leaves it open
    slot record_key = no_slot;
};

struct named_slot {
    std::string name;
    slot place = no_slot;
    int at = -1;
};

struct assignment {
    slot into;
    expression value;
};

struct scan_plan {
    std::size_t input = 0;
    std::vector<named_slot> columns = {};
    std::unique_ptr<sql::open_columns> source = {};
};

struct expand_plan {
    std::unique_ptr<sql::row_steps> loops = {};
    slot ordinality = no_slot;
    bool is_one_row = false;  // an aggregate without GROUP BY
    slot key = no_slot;       // tells the rows apart in place of `ordinality`, but may repeat
    bool needs_one_row =
        false;  // with `keeps_released_plan`: any other number gives a wrong result
};

struct former_gap {
    std::int64_t gap_us = 0;
    std::int64_t until_us = 0;  // the watermark at the edit that replaced it
};

struct window_plan {
    window_spec spec = {};
    slot time = no_slot;
    slot start = no_slot;
    slot end = no_slot;
    bool is_sealed = false;  // its select is bound, so further conditions apply to whole sessions
    std::vector<former_gap> former_gaps = {};  // of a session, the oldest first
};

// A mark join yields each left row once, with whether it has a match.
enum class join_kind : std::uint8_t { inner, left, full, semi, anti, mark };
enum class join_method : std::uint8_t { stored, lookup, interval };

struct join_plan {
    join_kind kind = join_kind::inner;
    join_method method = join_method::stored;
    bool is_swapped = false;     // written as RIGHT JOIN
    bool is_correlated = false;  // the right side is a subquery that reads the left one
    bool is_lateral = false;     // as it is written
    bool has_domain = false;     // the left side has a share that feeds the right one
    std::array<slots, 2> keys = {};
    std::array<slots, 2> stored = {};
    // Of an interval join: low_us <= right time - left time <= high_us.
    std::array<slot, 2> times = {no_slot, no_slot};
    std::int64_t low_us = 0;
    std::int64_t high_us = 0;
    // The bounds that the published results have; they differ only if the node `is_edited`.
    std::int64_t former_low_us = 0;
    std::int64_t former_high_us = 0;
};

enum class aggregate_method : std::uint8_t {
    count,
    sum,
    first,    // the first value in `order`
    collect,  // all values pass through an accumulator
    // Only over a frame.
    pick,  // the value at `position`
    ranking
};

struct aggregate_plan {
    aggregate_method method = aggregate_method::count;
    sql::aggregate_call call = {};
    slots arguments = {};
    slot filter = no_slot;
    std::vector<ordered_slot> order = {};
    slot into = no_slot;
    int at = -1;
    std::int64_t position = 0;  // from 1; 0: the last
};

enum class rank_function : std::uint8_t { row_number, rank, dense_rank };

struct rank_plan {
    rank_function function = rank_function::row_number;
    std::vector<ordered_slot> order = {};
    std::int64_t limit = no_limit;  // the highest rank
    std::int64_t offset = 0;        // only in a query
    slot into = no_slot;
    slot last_tie = no_slot;  // orders the rows that a function in the select list has made of one
    bool precedes_final_window = false;  // also of a DISTINCT
};

enum class frame_unit : std::uint8_t { unbounded, rows, values };

struct frame_bound {
    frame_unit unit = frame_unit::unbounded;
    std::int64_t offset = 0;  // in rows from the current one
    slot value = no_slot;     // of the sort key; without it, that of the current row

    bool operator==(const frame_bound&) const = default;
};

struct frame_plan {
    frame_bound start = {};
    frame_bound end = {};
    bool is_reversed = false;  // the order was reversed, so the ties must be too

    bool operator==(const frame_plan&) const = default;
    bool is_whole() const { return start == end && end.unit == frame_unit::unbounded; }
};

struct plan_node;

struct share_plan {
    std::vector<plan_node*> readers = {};  // of the kind `parameters`
    bool is_domain = false;                // values that are only equal get different keys
};

// The node's result is: group.front() sign limit.
struct clock_plan {
    std::string sign;
    expression limit;  // reads only the clock
};

struct grouping_plan {
    struct copied_key {
        slot into;
        slot from;
        std::vector<bool> is_grouped;  // by set
    };
    struct set_number {
        slot into;
        std::vector<std::int64_t> values;  // by set
    };
    std::vector<copied_key> keys = {};
    std::vector<set_number> numbers = {};  // the first tells the sets apart
    std::vector<bool> is_empty = {};       // by set
};

struct row_key_plan {
    std::size_t statement = 0;
    bool counts_copies = false;  // `group` is the whole row instead of a key
};

// A statement's rows as records.
struct result_plan {
    std::string topic;
    data::result_kind kind = data::result_kind::table;
    std::size_t number = 0;
    std::optional<streams::projection> projection = {};
    slots columns = {};
    std::vector<sql::result_column> query_columns = {};
    std::vector<named_slot> key_columns = {};  // "*" stands for the members of an object
    slot record_key = no_slot;                 // replaces them
    slot window_order = no_slot;               // a bound of the window that the key determines
    bool key_may_repeat = true;
    bool key_marks_json_null = false;  // as data::json_null_text, in `key_columns`
    bool removes_by_key = false;       // a removal needs no value
    std::string insert_types = {};
    std::string update_types = {};
    std::string key_prefix = {};  // see streams/marked_key.hpp; empty unless keys are Avro
};

struct record_slots {
    slot key = no_slot;
    slot value = no_slot;
    slot timestamp = no_slot;
};

enum class plan_kind : std::uint8_t {
    scan,
    one_row,
    filter,
    compute,
    expand,  // a function or a subquery without a topic, for each row
    event_time,
    window,
    session,
    join,
    aggregate,
    rank,
    union_all,
    encode,
    output,
    // The stored layout_text() has these numbers, so further kinds come last.
    over,         // window functions with one frame
    share,        // also passes its rows to leaves in another branch; `into` encodes `group`
    parameters,   // such a leaf
    clock,        // `into` compares a value with the clock
    grouping,     // a row for each grouping set; `into` is null in the placeholder of an empty set
    repeat,       // as many copies as group.front() says
    first_event,  // the first event of each group
    row_key       // `into` is a key for a result that has none
};

struct plan_node {
    plan_node(plan_kind kind, int at);
    ~plan_node();

    plan_kind kind;
    int at;
    std::string_view clause;  // as messages name it
    std::vector<plan_node*> inputs;
    relation yields;
    slots needed;  // by the operators above

    std::vector<expression> conditions;   // of a filter or a join
    std::vector<assignment> assignments;  // of compute and expand
    slots group;                          // of an aggregate, a rank or a session; a union's key
    std::vector<aggregate_plan> aggregates;
    bool requires_unique = false;  // a group with several rows is an error
    bool emits_at_close = false;
    bool rejects_late = false;
    bool is_looked_up = false;  // its rows end in the table of a lookup
    bool is_value = false;      // the aggregate or the LIMIT of a scalar subquery
    bool is_edited = false;     // it has another gap or other bounds than at the last step
    scan_plan scan;
    expand_plan expand;
    window_plan window;
    join_plan join;
    rank_plan rank;
    result_plan* output = nullptr;
    record_slots encoded;
    slot into = no_slot;  // of a mark join and the kinds that name it
    std::variant<std::monostate, frame_plan, share_plan, clock_plan, grouping_plan, row_key_plan>
        details;

    const relation& input() const { return inputs.front()->yields; }
    // Whether it stores the rows of that input.
    bool stores(std::size_t side) const;
    // The relation whose row an error of this node belongs to.
    const relation& failing_rows() const;
};

struct slot_info {
    value_type type;
    std::string name;
    plan_node* origin;
};

// What an input without records is taken for.
enum class assumption : std::uint8_t { stream_if_timed, table, stream };

struct plan_options {
    data::stream_definition definition;
    bool is_query = false;
    assumption empty_input = assumption::stream_if_timed;
    std::optional<std::size_t> cache_bytes = {};  // of each operator, instead of its share
    // Plans as release 96351ac did: a function in the select list is expanded right after WHERE,
    // and a stored result does not mark JSON's null.
    bool keeps_released_plan = false;
    // Removing duplicates before a window leaves a stream. Only SQL that needs it gets it.
    bool keeps_first_events = false;
};

class plan {
  public:
    plan(plan_options options, std::span<const input_shape> shapes);
    ~plan();

    plan_node& add_leaf(plan_kind kind, int at);
    // Replaces `place` by a node that has it as its input, and yields the same for now.
    plan_node& add_above(plan_node*& place, plan_kind kind, int at);
    slot add_slot(sql::type is, std::string name, plan_node& origin);
    // A slot with the value, which `compute` assigns.
    slot assign(plan_node& compute, expression value);
    // Adds a compute node for the value above `place`, unless the value is a slot already.
    slot compute(plan_node*& place, expression value);
    expression read(slot of, int at = -1) const;

    bool provides(const plan_node& node, slot wanted) const;
    bool provides(const plan_node& node, const expression& value) const;
    // Whether the slot is one of `wanted`, or is computed from one.
    bool depends_on(slot value, const slots& wanted) const;
    bool has_empty_input() const;
    result<void> check_size(int at) const;

    const plan_options options;
    std::vector<input_use> inputs;
    // The schema of its row, the catalog, has the columns of all inputs.
    sql::statement_state state;
    std::vector<slot_info> places;
    std::deque<plan_node> nodes;
    std::deque<result_plan> results;
    std::vector<plan_node*> roots;
    std::vector<std::string> using_names;
    // The nulls that stand for the columns that a partition lacks.
    struct missing_column {
        slot place;
        std::string name;
        std::string topic;
    };
    std::vector<missing_column> missing_columns;
    // A condition may join two inputs without records, although its names were given to one.
    bool may_hide_equality = false;
};

bool contains(const slots& list, slot wanted);
bool contains_all(const slots& list, const slots& wanted);
// Skips those that `to` has, and no_slot.
void add_slots(slots& to, const slots& more);
slots slots_read(const expression& of);
// By its own expressions, keys and functions.
slots slots_read(const plan_node& of);
// Whether it is a grouping with a set that has a row even without input.
bool has_empty_set(const plan_node& of);
// Gives two values the same ordered form. False if no cast does that.
bool convert_alike(plan& in, std::vector<expression>& values);
// CASE WHEN condition THEN value END
expression only_where(expression condition, expression value);
bool is_integer_type(sql::type of);
const expression& without_casts(const expression& of);
// The sign, if it compares two values.
std::string_view comparison_of(const expression& of);

}  // namespace weir::transforms::views
