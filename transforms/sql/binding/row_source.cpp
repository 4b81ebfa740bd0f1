#include "transforms/sql/binding/row_source.hpp"

namespace weir::transforms::sql {

result<std::unique_ptr<row_source>> row_source::bind(select_statement& statement,
                                                     topic_shape shape) {
    const auto* topic = topic_of(statement);
    if (topic == nullptr)
        return refuse(statement.at, "FROM is missing: name a topic, FROM \"logs.raw\"");
    const auto& alias = topic->alias.empty() ? topic->name : topic->alias;
    std::unique_ptr<row_source> out(new row_source(alias, std::move(shape), statement.level));
    if (auto bound = bind_select(out->names_, statement); !bound)
        return std::unexpected(bound.error());
    return out;
}

std::optional<int> row_source::multiplies_at() const {
    if (steps_.steps.size() == 1) return std::nullopt;
    return steps_.steps[1].sets.front().cells.at;
}

result<void> row_source::for_each(const decoded_record& from, const json* object, row_trust trust,
                                  const evaluation& in, const visitor& visit) {
    if (auto loaded = load(from, object, in.memory); !loaded) return loaded;
    return steps_.run({.row = state_.row.cells(), .trust = trust, .in = in, .visit = visit});
}

result<void> row_source::load(const decoded_record& from, const json* object,
                              connect::data::arena& memory) {
    state_.rows = 0;
    steps_.steps.front().forget_computed();
    return state_.row.load(from, object, memory);
}

}  // namespace weir::transforms::sql
