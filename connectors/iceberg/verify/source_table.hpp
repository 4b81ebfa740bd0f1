// source_table: a table or view that a source provides, and the findings about it.
#pragma once

#include "connect/sdk/verifier.hpp"
#include "connectors/iceberg/format/metadata.hpp"

namespace weir::connectors::iceberg::verify {

struct source_table {
    const sdk::verifier& host;
    sdk::table_reader reader;
    std::size_t index = 0;  // in the reader
    json description;       // see table_reader.hpp
    table_name copy = {};

    bool is_view() const { return description["schema"].string().empty(); }
    std::string topic() const { return std::string(description["topic"].string()); }

    // The JSON object of a line of `weir verify`. A view has the name of its copy.
    json finding(std::string_view kind) const {
        auto name = std::string(description["schema"].string()) + ".";
        name += description["name"].string();
        return json::object({{"table", is_view() ? copy.text() : name}, {"kind", kind}});
    }
    void report(std::string_view kind, std::string_view message) const {
        auto out = finding(kind);
        out.set("message", message);
        host.report(out.dump());
    }
};

}  // namespace weir::connectors::iceberg::verify
