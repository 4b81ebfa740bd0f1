// reader_masks: finds a sink whose mask would miss its data after an edit of the writer, because
// the data gets another topic or another name. Pure.
#pragma once

#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::pipeline {

// Whether the SQL has the name as a whole word.
bool mentions(std::string_view sql, std::string_view name);

// The topics that its definition names, unless it is a Postgres source.
std::vector<former_topic> named_outputs(const component& writer);

// "TOPIC: COLUMN AS NAME" for each column whose value its SQL returns under another name.
std::vector<std::string> list_aliases(const component& writer);

struct exposed_column {
    const component* sink = nullptr;
    const component* writer = nullptr;  // or the sink, if its own mask is at fault
    std::string text;                   // with the remedy
    // A column that is left out, not masked, may have been renamed on purpose. In a join, the
    // column may be a namesake from another table.
    bool is_certain = false;
};
// The hidden columns that sinks would write because of an alias or a misnamed mask, whatever the
// former definitions were.
std::vector<exposed_column> find_exposed_columns(const component_list& all);

// Why `writer` may not run; empty if it may.
std::string check_reader_masks(const component_list& all, const component& writer,
                               const former_output& former);

}  // namespace weir::connect::pipeline
