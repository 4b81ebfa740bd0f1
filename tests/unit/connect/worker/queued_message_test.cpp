// Goal: queued copies equal their messages and outlive them, whichever of them share a block or
// their headers. Method: messages whose text is overwritten after the copy.
#include "connect/worker/cuts/queued_message.hpp"

#include <gtest/gtest.h>

#include <deque>

#include "base/text/lists.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::worker {
namespace {

// Native headers are "key=value" with spaces between them.
std::vector<kafka::header> parse_test_headers(const kafka::message::native_headers& from) {
    std::vector<kafka::header> out;
    for (const auto each : base::split({static_cast<const char*>(from.data), from.size}, ' ')) {
        const auto mark = each.find('=');
        out.push_back({each.substr(0, mark), base::as_bytes(each.substr(mark + 1))});
    }
    return out;
}

std::string content_of(const kafka::message& message) {
    std::string out(message.value ? base::as_text(*message.value) : "tombstone");
    for (const auto& each : message.headers()) {
        if (each.key == data::order_header) continue;
        out.append(" ").append(each.key).append(
            base::as_text(each.value.value_or(base::bytes_view())));
    }
    return out;
}

TEST(queued_message, copies_keep_their_own_values_headers_and_order) {
    core::order_buffer buffer;
    const auto order =
        std::string(data::order_header) + "=" + std::string(core::write_order({.n = 9}, buffer));
    const std::vector<std::string> headers = {
        "a=1", "a=1", "", "", "a=2 b=", order, "a=1 " + order};
    std::deque<std::string> texts;
    std::vector<kafka::message> messages;
    std::vector<std::string> expected;
    for (std::size_t index = 0; index < 500; ++index) {
        auto& added = messages.emplace_back();
        added.offset = static_cast<std::int64_t>(index);
        if (index % 11 != 0)
            added.value = base::as_bytes(texts.emplace_back(index == 100 ? 100'000 : index, 'v'));
        const auto& native = texts.emplace_back(headers[index % headers.size()]);
        if (!native.empty())
            added.native = {
                .data = native.data(), .size = native.size(), .parse = parse_test_headers};
        expected.push_back(content_of(added));
    }
    std::vector<core::queued_record> copies;
    std::size_t blocks = 0;
    for (; copies.size() < messages.size(); ++blocks) {
        std::ranges::move(copy_messages(std::span(messages).subspan(copies.size()), "topic"),
                          std::back_inserter(copies));
    }
    EXPECT_GT(blocks, 3U);
    EXPECT_EQ(copies[100].content.use_count(), 1) << "a large message shares its block";
    for (auto& each : texts)
        std::ranges::fill(each, '?');
    for (std::size_t index = 0; index < copies.size(); ++index) {
        const auto copy = std::move(copies[index]);
        EXPECT_EQ(content_of(message_of(copy)), expected[index]) << index;
        EXPECT_EQ(message_of(copy).offset, messages[index].offset);
        EXPECT_EQ(copy.order.n, index % headers.size() >= 5 ? 9U : 0U) << index;
    }
}

}  // namespace
}  // namespace weir::connect::worker
