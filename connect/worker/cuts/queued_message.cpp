#include "connect/worker/cuts/queued_message.hpp"

#include <algorithm>
#include <new>

#include "connect/data/column_types.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::size_t block_bytes_max = std::size_t{32} << 10;

std::size_t size_or_zero(const std::optional<base::bytes_view>& bytes) {
    return bytes ? bytes->size() : 0;
}

// Headers that consecutive messages share. The block stores them once.
struct header_run {
    std::size_t first_message = 0;
    std::size_t count = 0;
    std::size_t bytes = 0;  // of their keys and values
    core::record_order order = {};
    core::record_order barrier = {};
};

// Appends the message's headers, except for the order header.
header_run add_headers(const kafka::message& from, std::size_t index,
                       std::vector<kafka::header>& into) {
    header_run out{.first_message = index};
    for (const auto& each : from.headers()) {
        if (each.key != data::order_header) {
            into.push_back(each);
            ++out.count;
            out.bytes += each.key.size() + size_or_zero(each.value);
            continue;
        }
        const auto text = base::as_text(each.value.value_or(base::bytes_view()));
        if (text.starts_with(core::barrier_mark))
            out.barrier = core::read_order(text.substr(1));
        else
            out.order = core::read_order(text);
    }
    return out;
}

}  // namespace

// The block has the messages, then the headers, then the bytes that both view.
std::vector<core::queued_record> copy_messages(std::span<const kafka::message> from,
                                               std::string_view topic) {
    std::vector<core::queued_record> out;
    out.reserve(std::min(from.size(), block_bytes_max / sizeof(kafka::message)));
    std::vector<kafka::header> headers;
    std::vector<header_run> runs;
    std::size_t size = 0;
    for (std::size_t index = 0; index < from.size(); ++index) {
        const auto& each = from[index];
        const bool begins_run = index == 0 || !each.repeats_headers_of(from[index - 1]);
        const auto run = begins_run ? add_headers(each, index, headers) : runs.back();
        const auto own_size = sizeof each + size_or_zero(each.key) + size_or_zero(each.value);
        const auto run_size = run.count * sizeof(kafka::header) + run.bytes;
        const auto added_size = own_size + (begins_run ? run_size : 0);
        // A large message gets its own block. Otherwise a queued small one would keep it in memory.
        if (index > 0 && size + added_size > block_bytes_max) {
            if (begins_run) headers.resize(headers.size() - run.count);
            break;
        }
        size += added_size;
        if (begins_run) runs.push_back(run);
        out.push_back({.offset = each.offset,
                       .order = run.order,
                       .size = own_size + run_size,
                       .barrier = run.barrier});
    }
    const std::shared_ptr<std::byte[]> block = std::make_unique_for_overwrite<std::byte[]>(size);
    auto* const messages = reinterpret_cast<kafka::message*>(block.get());
    auto* next_header = reinterpret_cast<kafka::header*>(messages + out.size());
    auto* next = reinterpret_cast<std::byte*>(next_header + headers.size());
    const auto copy = [&next](base::bytes_view bytes) {
        const auto* first = std::exchange(next, std::copy_n(bytes.data(), bytes.size(), next));
        return base::bytes_view(first, bytes.size());
    };
    for (std::size_t index = 0; index < headers.size(); ++index) {
        const auto& [key, value] = headers[index];
        new (next_header + index)
            kafka::header{base::as_text(copy(base::as_bytes(key))), value.transform(copy)};
    }
    kafka::message::native_headers native;
    auto run = runs.begin();
    for (std::size_t index = 0; index < out.size(); ++index) {
        if (run != runs.end() && run->first_message == index) {
            native = {.data = next_header, .count = static_cast<std::int32_t>(run->count)};
            next_header += run++->count;
        }
        auto* message = new (messages + index) kafka::message(from[index]);
        message->topic = topic;
        message->key = message->key.transform(copy);
        message->value = message->value.transform(copy);
        message->native = native;
    }
    // Copying a shared_ptr stalls until earlier writes finish, so do it after all the copying.
    for (std::size_t index = 0; index < out.size(); ++index)
        out[index].content = {block, messages + index};
    return out;
}

const kafka::message& message_of(const core::queued_record& record) {
    return *static_cast<const kafka::message*>(record.content.get());
}

}  // namespace weir::connect::worker
