// transformed: the results of SQL over records as lines of text, for the tests of this folder.
#pragma once

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connect/data/column_types.hpp"
#include "transforms/streams/sql_transform.hpp"

namespace weir::transforms::streams {

namespace data = connect::data;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using lines = std::vector<std::string>;

// "TOPIC KEY VALUE [@TIME] [HEADER=VALUE]" with - for null; "! REASON" for a bad record;
// "BYTE! REASON" for a bad statement; at the end "? WARNING". The default topics are t and out.
// Results for the topic mid are the next input instead.
inline lines transformed(data::stream_definition definition,
                         std::vector<data::topic_record> input) {
    definition.to = "out";
    const auto made = make_sql_transform(definition);
    if (!made) return {fmt::format("{}! {}", made.error()[0].at, made.error()[0].reason)};
    lines out;
    std::int64_t offset = 0;
    data::arena memory;
    for (std::size_t index = 0; index < input.size(); ++index) {
        auto record = input[index];
        if (record.topic.empty()) record.topic = "t";
        record.offset = offset++;
        std::vector<data::topic_record> results;
        if (const auto done = (*made)->apply(record, 0, memory, results); !done) {
            const auto& [problem, is_of_statement, is_of_registry] = done.error();
            out.push_back((is_of_statement ? std::to_string(problem.at) : "") + "! " +
                          problem.reason);
        }
        for (const auto& each : results) {
            if (each.topic == "mid") {
                input.push_back(each);
                continue;
            }
            out.push_back(fmt::format("{} {} {}", each.topic, each.key.value_or("-"),
                                      each.value.value_or("-")));
            if (each.timestamp_ms != 0) out.back() += fmt::format(" @{}", each.timestamp_ms);
            for (const auto& [key, value] : each.headers) {
                if (key != data::types_header)
                    out.back() += fmt::format(" {}={}", key, value.value_or("-"));
            }
        }
    }
    for (const auto& list : {(*made)->take_warnings(), (*made)->missing_members()}) {
        for (const auto& each : list)
            out.push_back("? " + each.reason);
    }
    return out;
}

inline lines over(const std::string& sql, std::string_view value) {
    return transformed({.sql = sql}, {{.value = value}});
}

}  // namespace weir::transforms::streams
