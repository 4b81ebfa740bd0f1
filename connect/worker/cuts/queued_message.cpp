#include "connect/worker/cuts/queued_message.hpp"

#include <algorithm>
#include <new>

#include "connect/data/column_types.hpp"

namespace weir::connect::worker {
namespace {

std::vector<kafka::header> copied_headers(const kafka::message::native_headers& of) {
    const auto* first = static_cast<const kafka::header*>(of.data);
    return {first, first + of.count};
}

std::size_t size_or_zero(const std::optional<base::bytes_view>& bytes) {
    return bytes ? bytes->size() : 0;
}

}  // namespace

// The content is the message, then its headers, then the bytes that both view.
core::queued_record copy_message(const kafka::message& from, std::string_view topic) {
    core::queued_record out{.offset = from.offset};
    auto headers = from.headers();
    std::erase_if(headers, [&](const auto& each) {
        if (each.key != data::order_header) return false;
        const auto text = base::as_text(each.value.value_or(base::bytes_view()));
        if (text.starts_with(core::barrier_mark))
            out.barrier = core::read_order(text.substr(1));
        else
            out.order = core::read_order(text);
        return true;
    });
    const auto fixed_size = sizeof(kafka::message) + headers.size() * sizeof(kafka::header);
    out.size = fixed_size + size_or_zero(from.key) + size_or_zero(from.value);
    for (const auto& each : headers)
        out.size += each.key.size() + size_or_zero(each.value);
    out.content = std::make_unique_for_overwrite<std::byte[]>(out.size);
    auto* next = out.content.get() + fixed_size;
    const auto copy = [&next](base::bytes_view bytes) {
        const auto* first = std::exchange(next, std::copy_n(bytes.data(), bytes.size(), next));
        return base::bytes_view(first, bytes.size());
    };
    auto* message = new (out.content.get()) kafka::message(from);
    auto* header = reinterpret_cast<kafka::header*>(message + 1);
    message->topic = topic;
    message->key = from.key.transform(copy);
    message->value = from.value.transform(copy);
    message->native = {.data = header,
                       .count = static_cast<std::int32_t>(headers.size()),
                       .parse = copied_headers};
    for (const auto& each : headers) {
        new (header++) kafka::header{base::as_text(copy(base::as_bytes(each.key))),
                                     each.value.transform(copy)};
    }
    return out;
}

const kafka::message& message_of(const core::queued_record& record) {
    return *std::launder(reinterpret_cast<const kafka::message*>(record.content.get()));
}

}  // namespace weir::connect::worker
