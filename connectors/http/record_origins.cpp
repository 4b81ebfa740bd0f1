#include "connectors/http/record_origins.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "connectors/http/hash.hpp"
#include "connectors/http/record_template.hpp"

namespace weir::connectors::http {

record_origins::record_origins(std::string_view cluster_id)
    : cluster_(hash_of_text(cluster_id, hash_seed)) {}

void record_origins::open(std::span<const weir_partition> partitions) {
    for (const auto& each : partitions) {
        const std::string topic(sdk::view(each.topic));
        if (each.topic_id != 0 || !topics_.contains(topic))
            topics_[topic] = hash_of_number(each.topic_id, cluster_);
    }
}

std::uint64_t record_origins::of_topic(const weir_record& record) const {
    const auto found = topics_.find(sdk::view(record.topic));
    return found == topics_.end() ? cluster_ : found->second;
}

std::uint64_t record_origins::of_record(const weir_record& record) const {
    auto hash = of_topic(record);
    // A transform renamed the topic, and may have given the same name to others.
    if (hash == cluster_)
        hash = hash_of_text(bytes_of(record.value), hash_of_text(bytes_of(record.key), hash));
    return hash_of_number(static_cast<std::uint64_t>(record.timestamp_ms), hash);
}

void append_hash(std::uint64_t hash, std::size_t digits, std::string& into) {
    std::array<char, 16> text{};
    const char* end = std::to_chars(text.data(), text.data() + text.size(), hash, 16).ptr;
    const std::string_view written(text.data(), end);
    if (written.size() < digits) into.append(digits - written.size(), '0');
    into += written.substr(written.size() - std::min(digits, written.size()));
}

}  // namespace weir::connectors::http
