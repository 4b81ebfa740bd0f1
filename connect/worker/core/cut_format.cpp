#include "connect/worker/core/cut_format.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {
namespace {

using base::json::scanner;

bool read_count(scanner& json, std::int64_t& count) {
    count = base::parse_number<std::int64_t>(json.value().value_or("")).value_or(-1);
    return count >= 0;
}

// Topic names never need escapes.
bool is_plain_name(std::string_view name) {
    const auto is_plain = [](unsigned char each) { return each != '\\' && each < 0x7f; };
    return !name.empty() && std::ranges::all_of(name, is_plain);
}

bool read_ends(scanner& json, partition_offsets& ends) {
    return json.members([&](std::string_view topic) {
        if (!is_plain_name(topic)) return false;
        return json.members([&](std::string_view number) {
            const auto partition = base::parse_number<std::int32_t>(number).value_or(-1);
            std::int64_t end = 0;
            if (partition < 0 || !read_count(json, end)) return false;
            raise_offset(ends, {std::string(topic), partition}, end);
            return true;
        });
    });
}

bool read_topics(scanner& json, topic_list& topics) {
    return json.items([&] {
        const auto topic = json.string().value_or("");
        add_topic(topics, topic);
        return is_plain_name(topic);
    });
}

// The name only appears in messages, so one with escapes is left out.
bool read_name(scanner& json, std::string& name) {
    const auto text = json.string();
    if (text && is_plain_name(*text)) name = *text;
    return text.has_value();
}

void append_topics(std::string& out, const topic_list& topics) {
    for (const auto& each : topics) {
        if (out.back() != '[') out += ',';
        base::json::append_quoted(out, each);
    }
}

}  // namespace

std::int64_t offset_in(const partition_offsets& offsets, const partition_name& partition) {
    const auto found = offsets.find(partition);
    return found == offsets.end() ? 0 : found->second;
}

void raise_offset(partition_offsets& offsets, const partition_name& partition,
                  std::int64_t offset) {
    auto& known = offsets[partition];
    known = std::max(known, offset);
}

void raise_offsets(partition_offsets& offsets, const partition_offsets& others) {
    for (const auto& [partition, offset] : others)
        raise_offset(offsets, partition, offset);
}

void add_topic(topic_list& topics, std::string_view topic) {
    const auto place = std::ranges::lower_bound(topics, topic);
    if (place == topics.end() || *place != topic) topics.insert(place, std::string(topic));
}

topic_list topics_of(const partition_offsets& offsets) {
    topic_list out;
    for (const auto& [partition, offset] : offsets) {
        if (out.empty() || out.back() != partition.first) out.push_back(partition.first);
    }
    return out;
}

std::string write_cut(const cut& what) {
    std::string out = R"({"version":1,"n":)";
    out.append(std::to_string(what.n)).append(R"(,"ends":{)");
    std::string_view topic;
    for (const auto& [partition, end] : what.ends) {
        if (partition.first == topic) {
            out += ",\"";
        } else {
            if (!topic.empty()) out += "},";
            topic = partition.first;
            base::json::append_quoted(out, topic);
            out += ":{\"";
        }
        out.append(std::to_string(partition.second)).append("\":").append(std::to_string(end));
    }
    if (!topic.empty()) out += '}';
    out += R"(},"loading":[)";
    append_topics(out, what.loading);
    if (!what.unfinished.empty()) out += R"(],"unfinished":[)";
    append_topics(out, what.unfinished);
    if (!what.unsettled.empty()) out += R"(],"unsettled":[)";
    append_topics(out, what.unsettled);
    if (!what.tables.empty()) out += R"(],"tables":[)";
    append_topics(out, what.tables);
    if (!what.unwrapped.changed.empty()) out += R"(],"changed":[)";
    append_topics(out, what.unwrapped.changed);
    if (!what.unwrapped.deleted.empty()) out += R"(],"deleted":[)";
    append_topics(out, what.unwrapped.deleted);
    if (!what.outputs.empty()) out += R"(],"outputs":[)";
    append_topics(out, what.outputs);
    if (!what.moment.inputs.empty()) out += R"(],"inputs":[)";
    append_topics(out, what.moment.inputs);
    out += ']';
    if (what.moment.offset != unknown_moment)
        out.append(R"(,"moment":)").append(std::to_string(what.moment.offset));
    if (what.moment.is_partial) out += R"(,"partial":true)";
    if (!what.by.empty()) base::json::append_quoted(out.append(R"(,"by":)"), what.by);
    if (what.time_us > 0) out.append(R"(,"time":)").append(std::to_string(what.time_us));
    out += '}';
    return out;
}

std::expected<cut, cut_error> read_cut(std::string_view text) {
    scanner json(text);
    cut out{.n = -1};
    std::int64_t version = 0;
    const bool is_read = json.members([&](std::string_view name) {
        if (name == "version") return read_count(json, version);
        if (name == "n") return read_count(json, out.n);
        if (name == "ends") return read_ends(json, out.ends);
        if (name == "loading") return read_topics(json, out.loading);
        if (name == "unfinished") return read_topics(json, out.unfinished);
        if (name == "unsettled") return read_topics(json, out.unsettled);
        if (name == "tables") return read_topics(json, out.tables);
        if (name == "changed") return read_topics(json, out.unwrapped.changed);
        if (name == "deleted") return read_topics(json, out.unwrapped.deleted);
        if (name == "outputs") return read_topics(json, out.outputs);
        if (name == "inputs") return read_topics(json, out.moment.inputs);
        if (name == "moment") return read_count(json, out.moment.offset);
        if (name == "time") return read_count(json, out.time_us);
        if (name == "by") return read_name(json, out.by);
        const auto value = json.value();
        if (name == "partial") out.moment.is_partial = value == "true";
        return value.has_value();
    });
    if (version > 1) return std::unexpected(cut_error::later_version);
    if (!is_read || !json.at_end() || version != 1 || out.n < 0)
        return std::unexpected(cut_error::invalid);
    return out;
}

std::string_view write_order(record_order order, order_buffer& buffer) {
    constexpr std::size_t digits_max = 20;
    auto* next = std::to_chars(buffer.data(), buffer.data() + digits_max, order.n).ptr;
    *next++ = ':';
    return {buffer.data(), std::to_chars(next, next + digits_max, order.counter).ptr};
}

record_order read_order(std::string_view text) {
    const auto n = base::take_number<std::uint64_t>(text);
    if (!n || !text.starts_with(':')) return {};
    const auto counter = base::parse_number<std::uint64_t>(text.substr(1));
    return counter ? record_order{*n, *counter} : record_order{};
}

}  // namespace weir::connect::worker::core
