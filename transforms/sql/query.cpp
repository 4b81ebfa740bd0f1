#include "transforms/sql/query.hpp"

#include <algorithm>

#include "transforms/sql/binding/result_rows.hpp"
#include "transforms/sql/binding/row_source.hpp"

namespace weir::transforms::sql {
namespace {

bool reads_row(const expression& of) {
    return of.kind == expression_kind::column || of.kind == expression_kind::derived ||
           std::ranges::any_of(of.arguments, reads_row);
}

// `column > constant` in a condition that has to hold: the least time that can.
std::optional<std::int64_t> least_time(const expression& condition, std::uint32_t column,
                                       row_source& source, std::int64_t now_us) {
    std::optional<std::int64_t> out;
    const auto& arguments = condition.arguments;
    if (condition.kind == expression_kind::logic_and) {
        for (const auto& each : arguments)
            out = std::max(out, least_time(each, column, source, now_us));
    }
    if (condition.kind != expression_kind::call || arguments.size() != 2) return out;
    const auto is_time = [&](const expression& of) {
        return of.kind == expression_kind::column && of.index == column;
    };
    const auto sign = condition.function->name;
    const expression* bound = nullptr;
    if (is_time(arguments[0]) && (sign == ">" || sign == ">=" || sign == "="))
        bound = &arguments[1];
    if (is_time(arguments[1]) && (sign == "<" || sign == "<=" || sign == "="))
        bound = &arguments[0];
    if (bound == nullptr || reads_row(*bound)) return out;
    auto& memory = source.constants();
    const auto time = binder(source.names(), memory)
                          .coerce(*bound, {type_id::timestamptz}, cast_context::implicit);
    if (!time) return out;
    const auto value = program(*time).run({}, {.memory = memory, .now_us = now_us});
    if (!value || value->is_null) return out;
    return std::max<std::int64_t>(value->integer, 0);
}

}  // namespace

struct query::state {
    std::int64_t now_us = 0;
    value_decoder decoder;
    std::unique_ptr<row_source> source;
    std::unique_ptr<result_rows> rows;
    std::optional<std::int64_t> from_us;
    bool failed_at_registry = false;
};

query::query(std::unique_ptr<state> made) : state_(std::move(made)) {}
query::~query() = default;

result<std::unique_ptr<query>> query::prepare(select_statement of, std::int64_t now_us,
                                              topic_shape shape,
                                              const connect::data::record_registries& registries) {
    if (!of.into.empty()) return refuse(of.at, "INSERT is supported only in a [transform]");
    auto made = std::make_unique<state>();
    made->now_us = now_us;
    made->decoder.set_input(shape.input, registries);
    auto bound = row_source::bind(of, std::move(shape));
    if (!bound) return std::unexpected(bound.error());
    made->source = std::move(*bound);
    auto& source = *made->source;
    auto rows = result_rows::bind(of, source.names(), source.constants());
    if (!rows) return std::unexpected(rows.error());
    made->rows = std::move(*rows);
    if (const std::string name = "_timestamp"; source.row().uses(name)) {
        const auto column = source.row().find({&name, 1}, of.at)->index;
        for (const auto& each : source.conditions())
            made->from_us = std::max(made->from_us, least_time(each, column, source, now_us));
    }
    return std::unique_ptr<query>(new query(std::move(made)));
}

const std::vector<query::column>& query::columns() const {
    return state_->rows->columns();
}
bool query::waits_for_end() const {
    return state_->rows->waits_for_end();
}
const record_row& query::row() const {
    return state_->source->row();
}
std::optional<std::int64_t> query::from_us() const {
    return state_->from_us;
}
void query::start_batch() {
    state_->decoder.start_batch();
}
bool query::failed_at_registry() const {
    return state_->failed_at_registry;
}

std::expected<bool, std::string> query::take(const topic_record& of, connect::data::arena& memory,
                                             const row_function& give) {
    auto& in = *state_;
    if (in.rows->is_full()) return false;
    const auto& record = in.decoder.decode(of, memory);
    in.failed_at_registry = record.is_of_registry;
    if (!record.error.empty()) return std::unexpected(std::string(record.error));
    if (record.change == "s") return true;  // a table's definition
    // A tombstone or a truncate is no row, unless the query asks about such records.
    if (record.row == nullptr && !in.source->row().uses(record.is_tombstone() ? "_value" : "_op"))
        return true;
    const evaluation context{.memory = memory, .now_us = in.now_us};
    const auto use = [&](std::span<const datum> row, bool) -> result<void> {
        if (auto done = in.rows->add(row, context, give); !done) return refuse(-1, done.error());
        return {};
    };
    const auto done =
        in.source->for_each(record, record.row, row_trust::complete, context, std::ref(use));
    if (!done && !record.is_blank) return std::unexpected(done.error().text);
    return !in.rows->is_full();
}

std::expected<void, std::string> query::finish(connect::data::arena& memory,
                                               const row_function& give) {
    return state_->rows->finish({}, {.memory = memory, .now_us = state_->now_us}, give);
}

}  // namespace weir::transforms::sql
