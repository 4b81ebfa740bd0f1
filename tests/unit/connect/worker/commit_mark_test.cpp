// Goal: the metadata of a sink's offsets keeps its format, and foreign metadata proves no delivery.
// Method: golden texts.
#include "connect/worker/core/commit_mark.hpp"

#include <gtest/gtest.h>

namespace weir::connect::worker::core {
namespace {

TEST(commit_marks, keep_their_format) {
    const std::pair<commit_mark, const char*> cases[] = {
        {{.has_origin = true}, "weir:3"},
        {{}, "weir"},
        {{.has_origin = true, .delivered_from = 8, .rejected_below = 9},
         "weir:3 from=8 rejected=9"}};
    for (const auto& [mark, text] : cases) {
        EXPECT_EQ(write_mark(mark), text);
        EXPECT_EQ(read_mark(text, 100), mark);
    }
}

TEST(commit_marks, other_metadata_proves_no_delivery) {
    for (const auto* text : {"", "weir:30", "weirdo from=1", "weir from=x"})
        EXPECT_EQ(read_mark(text, 100), commit_mark{.delivered_from = 100}) << text;
}

}  // namespace
}  // namespace weir::connect::worker::core
