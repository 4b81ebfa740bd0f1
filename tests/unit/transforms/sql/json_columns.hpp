// json_columns: the members of one JSON object as dynamic columns, for tests of expressions.
#pragma once

#include <string>
#include <vector>

#include "connect/converters/json_reader.hpp"
#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/syntax/parser.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {

inline constexpr std::string_view sample_record = R"({
    "level": "error", "status": 503, "odd": 200.5, "amount": 1.5, "price": -12.345, "n": 3,
    "zero": 0, "ok": true, "gone": null, "empty": "", "user": "Ann", "digits": "42", "key": "k",
    "ts": "2026-12-23T08:30:15.25+02:00", "later": "2026-12-24T06:30:15.25Z", "day": "2026-12-20",
    "ms": 1700000000123, "tags": ["x", "y", null], "codes": [200, 404.5], "padded": 7e2,
    "obj": {"long": {"zz": 1, "a": 2}, "k": "v"}, "items": [{"sku": "a", "qty": 2}],
    "message": "{\"b\": 1, \"a\": [2]}", "path": "/api/v1/users?id=17",
    "email": "Ann.Lee@Example.com", "line": "level=warn msg=\"disk is full\" took=12 retry"})";

class json_columns : public scope {
  public:
    // 2026-12-25 00:00:00 UTC
    static constexpr std::int64_t now_us = 1'798'156'800'000'000;

    explicit json_columns(std::string_view record = sample_record)
        : record_(connect::converters::json_reader()
                      .read(memory_.copy(record), memory_, connect::converters::json_numbers::raw)
                      .value()) {}

    result<found_column> find(std::span<const std::string> names, int) override {
        const auto* found = json_member(record_, names.front());
        const bool is_null = found == nullptr || found->kind == WEIR_NULL;
        row_.push_back(is_null ? null_datum() : json_datum(*found));
        return found_column{.index = static_cast<std::uint32_t>(row_.size() - 1),
                            .type = {type_id::dynamic}};
    }

    std::span<const datum> row() const { return row_; }

    result<expression> bind(const std::string& text) {
        const auto parsed = parse_expression(text);
        if (!parsed) return std::unexpected(parsed.error());
        return binder(*this, memory_).bind(*parsed);
    }

    // The value as JSON, "! RUN-TIME ERROR" or "POSITION! BIND-TIME ERROR".
    std::string evaluate(const std::string& text) {
        const auto bound = bind(text);
        if (!bound) return std::to_string(bound.error().at) + "! " + bound.error().text;
        const auto value = program(*bound).run(row_, {.memory = memory_, .now_us = now_us});
        if (!value) return "! " + value.error();
        call_context context{.memory = memory_};
        json made;
        if (!to_json(context, bound->type, *value, made)) return "! " + context.error;
        std::string out;
        append_json(made, out, json_blanks::none);
        return out;
    }

  private:
    connect::data::arena memory_;
    json record_;
    std::vector<datum> row_;
};

}  // namespace weir::transforms::sql
