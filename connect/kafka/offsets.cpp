#include "connect/kafka/offsets.hpp"

#include <librdkafka/rdkafka.h>

#include <cstdlib>
#include <cstring>

#include "connect/kafka/handle.hpp"

namespace weir::connect::kafka {
namespace {

int milliseconds_of(milliseconds timeout) {
    return static_cast<int>(timeout.count());
}

}  // namespace

list_owner partitions_of(const std::vector<group_offset>& of) {
    list_owner list(rd_kafka_topic_partition_list_new(static_cast<int>(of.size())));
    for (const auto& each : of) {
        auto* added =
            rd_kafka_topic_partition_list_add(list.get(), each.topic.c_str(), each.partition);
        added->offset = each.offset;
        if (each.metadata.empty()) continue;
        // The list frees it.
        added->metadata = std::malloc(each.metadata.size());
        if (added->metadata == nullptr) continue;
        std::memcpy(added->metadata, each.metadata.data(), each.metadata.size());
        added->metadata_size = each.metadata.size();
    }
    return list;
}

client_result<offset_range> offset_range_of(consumer& with, const std::string& topic,
                                            std::int32_t partition, milliseconds timeout) {
    offset_range out;
    const auto error = rd_kafka_query_watermark_offsets(
        with.native(), topic.c_str(), partition, &out.begin, &out.end, milliseconds_of(timeout));
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    return out;
}

client_result<std::vector<assignment>> offsets_at_times(consumer& with,
                                                        std::vector<assignment> times,
                                                        milliseconds timeout) {
    return offsets_at_times(with.native(), std::move(times), timeout);
}

client_result<std::vector<assignment>> offsets_at_times(rd_kafka_s* client,
                                                        std::vector<assignment> times,
                                                        milliseconds timeout) {
    const list_owner list(rd_kafka_topic_partition_list_new(static_cast<int>(times.size())));
    for (const auto& each : times)
        rd_kafka_topic_partition_list_add(list.get(), each.topic.c_str(), each.partition)->offset =
            each.offset;
    const auto error = rd_kafka_offsets_for_times(client, list.get(), milliseconds_of(timeout));
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    for (int index = 0; index < list->cnt; ++index) {
        const auto& from = list->elems[index];
        if (from.err != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(from.err));
        times[static_cast<std::size_t>(index)].offset = from.offset;
    }
    return times;
}

std::string cluster_id_of(consumer& with, milliseconds timeout) {
    char* id = rd_kafka_clusterid(with.native(), milliseconds_of(timeout));
    if (id == nullptr) return {};
    std::string out(id);
    rd_kafka_mem_free(with.native(), id);
    return out;
}

client_result<std::vector<group_offset>> committed_offsets(consumer& with,
                                                           std::vector<group_offset> of,
                                                           milliseconds timeout) {
    const auto list = partitions_of(of);
    const auto error = rd_kafka_committed(with.native(), list.get(), milliseconds_of(timeout));
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    for (int index = 0; index < list->cnt; ++index) {
        const auto& from = list->elems[index];
        auto& into = of[static_cast<std::size_t>(index)];
        if (from.err != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(from.err));
        into.offset = from.offset < 0 ? -1 : from.offset;
        into.metadata.clear();
        if (from.metadata == nullptr) continue;
        into.metadata.assign(static_cast<const char*>(from.metadata), from.metadata_size);
    }
    return of;
}

}  // namespace weir::connect::kafka
