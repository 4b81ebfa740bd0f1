#include "connectors/http/fact_finder.hpp"

#include <algorithm>

#include "connectors/http/hash.hpp"

namespace weir::connectors::http {

namespace {

bool goes_to_one_place(const sink_options& options) {
    const auto is_constant = [](const auto& header) { return header.second.is_constant(); };
    return options.target.is_constant() && std::ranges::all_of(options.headers, is_constant);
}

}  // namespace

fact_finder::fact_finder(const sink_options& options)
    : options_(options), has_one_destination_(goes_to_one_place(options)) {}

std::uint64_t fact_finder::order_of(const weir_record& of) {
    // In Loki, the stream decides the order.
    if (options_.order == record_order::none || options_.body.kind == body_kind::loki) return 0;
    const bool is_by_key = options_.order == record_order::key;
    if (is_by_key && of.key.kind == WEIR_NULL) return 0;
    const auto topic = sdk::view(of.topic);
    const bool is_seen = topic.data() == topic_seen_.data() && topic.size() == topic_seen_.size();
    if (!is_seen) topic_hash_ = hash_of_text(topic, hash_seed);
    topic_seen_ = topic;
    const auto hash = hash_of_number(static_cast<std::uint32_t>(of.partition), topic_hash_);
    return (is_by_key ? hash_of_text(bytes_of(of.key), hash) : hash) | 1;
}

std::expected<std::uint64_t, std::string> fact_finder::destination_of(const weir_record& of) {
    scratch_.clear();
    if (auto expanded = options_.target.expand(of, escape::url, scratch_); !expanded)
        return std::unexpected(expanded.error());
    if (!options_.target.is_constant()) {
        const auto parsed = parse_url(scratch_);
        if (!parsed) return std::unexpected("invalid URL for this record: " + parsed.error());
        if (has_dot_segment(parsed->target))
            return std::unexpected("the URL of this record has \".\" or \"..\" as a path segment");
    }
    for (const auto& [name, value] : options_.headers) {
        if (value.is_constant()) continue;
        scratch_ += '\n';
        if (auto expanded = value.expand(of, escape::header, scratch_); !expanded)
            return std::unexpected(expanded.error());
    }
    return hash_of_text(scratch_, hash_seed);
}

std::expected<record_facts, std::string> fact_finder::find(const weir_record& of) {
    record_facts out;
    const auto kind = of.value.kind;
    const bool is_text = kind == WEIR_JSON || kind == WEIR_BYTES || kind == WEIR_STRING;
    if (kind == WEIR_NULL && options_.tombstones == tombstone::skip) {
        out.left_out = true;
        return out;
    }
    if (kind == WEIR_NULL && options_.tombstones == tombstone::refuse)
        return std::unexpected("the record has no value (tombstone = \"fail\")");
    if (kind != WEIR_NULL && !is_text)
        return std::unexpected("the value is neither JSON nor bytes");
    out.order = order_of(of);
    out.bytes = static_cast<std::uint32_t>(bytes_in_body(of, options_.body));
    if (has_one_destination_) return out;
    const auto destination = destination_of(of);
    if (!destination) return std::unexpected(destination.error());
    out.destination = *destination;
    return out;
}

}  // namespace weir::connectors::http
