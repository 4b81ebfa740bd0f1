#include "cli/verbs/trace/typed_rows.hpp"

#include "base/json/scanner.hpp"
#include "cli/verbs/trace/key_query.hpp"
#include "transforms/streams/sql_transform.hpp"

namespace weir::cli::trace {

typed_rows::typed_rows(const connect::data::record_registries& registries)
    : sql_(transforms::streams::make_sql_transform(
          {.sql = R"(SELECT * FROM "*" WHERE _op <> ''; SELECT _before AS _value FROM "*")",
           .to = "rows",
           .registries = registries})) {}

bool typed_rows::read(const connect::data::topic_record& record) {
    memory_.clear();
    results_.clear();
    return sql_ && record.value && (*sql_)->apply(record, 0, memory_, results_) &&
           results_.size() == 2;
}

std::string typed_rows::typed_key(std::string_view key) const {
    std::string out;
    base::json::scanner input(key);
    const bool is_object = input.members([&](std::string_view name) {
        const auto stored = input.value();
        if (!stored) return false;
        const auto typed = member_text(row(), std::string(name).c_str());
        out.append(out.empty() ? "{\"" : ",\"").append(name).append("\":");
        out.append(typed.empty() ? *stored : typed);
        return true;
    });
    if (!is_object || out.empty()) return {};
    return out += '}';
}

}  // namespace weir::cli::trace
