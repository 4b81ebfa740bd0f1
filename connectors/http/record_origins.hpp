// record_origins: hashes that distinguish records with the same topic name, partition and offset:
// those of another cluster, of a recreated topic, or written after a restore from a backup. A
// record that is read again has the same hashes, so changing them changes stored ids. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "connect/sdk/outcome.hpp"

namespace weir::connectors::http {

class record_origins {
  public:
    explicit record_origins(std::string_view cluster_id);

    void open(std::span<const weir_partition> partitions);

    // Of the cluster's id and the topic's id.
    std::uint64_t of_topic(const weir_record& record) const;
    // Also of the record's timestamp.
    std::uint64_t of_record(const weir_record& record) const;

  private:
    std::uint64_t cluster_;
    std::map<std::string, std::uint64_t, std::less<>> topics_;
};

// The last `digits` hexadecimal digits, at most 16.
void append_hash(std::uint64_t hash, std::size_t digits, std::string& into);

}  // namespace weir::connectors::http
