#include "connectors/http/body.hpp"

#include <cstring>

#include "base/text/ascii.hpp"
#include "connectors/http/hash.hpp"
#include "connectors/http/json_text.hpp"

namespace weir::connectors::http {

namespace {

std::string_view content_of(const weir_record& record, const joined_shape& shape) {
    return record.value.kind == WEIR_NULL ? shape.null_text : bytes_of(record.value);
}

char* put(char* to, std::string_view text) {
    if (!text.empty()) std::memcpy(to, text.data(), text.size());
    return to + text.size();
}

std::size_t join(std::span<const weir_record> records, std::span<const std::uint32_t> numbers,
                 const joined_shape& shape, std::size_t bytes_max, std::string& into) {
    auto size = shape.prefix.size() + shape.suffix.size();
    std::size_t taken = 0;
    for (; taken < numbers.size(); ++taken) {
        auto more = content_of(records[numbers[taken]], shape).size();
        if (taken > 0) more += shape.separator.size();
        if (taken > 0 && size + more > bytes_max) break;
        size += more;
    }
    into.clear();
    into.resize_and_overwrite(size, [&](char* begin, std::size_t) {
        char* to = put(begin, shape.prefix);
        for (std::size_t index = 0; index < taken; ++index) {
            if (index > 0) to = put(to, shape.separator);
            to = put(to, content_of(records[numbers[index]], shape));
        }
        to = put(to, shape.suffix);
        return static_cast<std::size_t>(to - begin);
    });
    return taken;
}

body_part list_actions(std::span<const weir_record> records, std::span<const std::uint32_t> numbers,
                       const body_context& context, std::size_t bytes_max, std::string& into) {
    body_part out;
    into.clear();
    for (const auto number : numbers) {
        const auto before = into.size();
        const auto added =
            append_action(records[number], context.shape.bulk, context.origins, into);
        if (before > 0 && into.size() > bytes_max) {
            into.resize(before);
            break;
        }
        if (!added) out.refused.push_back({number, added.error()});
        ++out.taken;
    }
    return out;
}

}  // namespace

body_part build_body(std::span<const weir_record> records, std::span<const std::uint32_t> numbers,
                     const body_context& context, std::size_t bytes_max, std::string& into) {
    switch (context.shape.kind) {
        case body_kind::bulk:
            return list_actions(records, numbers, context, bytes_max, into);
        case body_kind::loki:
            return {context.streams.build(numbers, bytes_max, into), {}};
        default:
            return {join(records, numbers, context.shape.joined, bytes_max, into), {}};
    }
}

std::size_t bytes_in_body(const weir_record& of, const body_shape& shape) {
    if (shape.kind == body_kind::bulk) return action_bytes(of, shape.bulk);
    if (shape.kind == body_kind::loki) return entry_bytes(of);
    return content_of(of, shape.joined).size() + shape.joined.separator.size();
}

std::size_t bytes_around(const body_shape& shape) {
    constexpr std::size_t of_streams = 200;  // with a few labels
    if (shape.kind == body_kind::loki) return of_streams;
    const bool is_joined = shape.kind == body_kind::joined;
    return is_joined ? shape.joined.prefix.size() + shape.joined.suffix.size() : 0;
}

std::string idempotency_key(std::span<const weir_record> records,
                            std::span<const std::uint32_t> numbers, const record_origins* origins) {
    if (numbers.empty()) return {};
    const auto& first = records[numbers.front()];
    const auto topic = sdk::view(first.topic);
    std::uint64_t hash = hash_seed;
    bool is_run = true;
    std::int64_t expected = first.offset;
    for (const auto number : numbers) {
        const auto& each = records[number];
        is_run = is_run && each.partition == first.partition && each.offset == expected++ &&
                 sdk::view(each.topic) == topic;
    }
    std::string out;
    append_place(first, out);
    out += '-';
    base::append_number(out, records[numbers.back()].offset);
    if (is_run && origins == nullptr) return out;
    if (origins != nullptr) {
        hash = hash_of_number(origins->of_record(first), hash);
        hash = hash_of_number(origins->of_record(records[numbers.back()]), hash);
    }
    for (const auto number : is_run ? numbers.first(0) : numbers)
        hash = hash_of_place(records[number], hash);
    append_hash(hash, 16, out += '-');
    return out;
}

}  // namespace weir::connectors::http
