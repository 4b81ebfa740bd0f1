// test_case: a [[test]] of a pipeline file: records that go in, and records that must come out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace weir::connect::pipeline {

// In an expected record, what is not written is not compared.
struct test_record {
    std::string place;
    std::string topic;
    std::optional<std::string> key;  // a TOML table or list has become JSON
    std::optional<std::string> value;
    bool is_tombstone = false;
    std::optional<std::string> timestamp;  // milliseconds, or a date and time
    std::vector<std::pair<std::string, std::string>> headers;
    std::optional<std::string> error;  // a part of the reason of a bad record
};

struct test_column {
    std::string place;
    std::string name;
    std::string type;  // as it is written in SQL
};

struct test_topic_types {
    std::string topic;
    std::string place;
    std::vector<test_column> columns;
};

struct test_case {
    std::string name;
    std::string place;
    std::string component;  // its name; empty: all transforms, joined by their topics
    std::optional<std::string> now;
    std::optional<std::vector<std::string>> tables;  // none: those that the file shows
    std::vector<test_topic_types> types;
    std::vector<test_record> input;
    std::vector<test_record> expected;
};

}  // namespace weir::connect::pipeline
