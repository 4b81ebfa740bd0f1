// topic_reader: reads topics continuously or up to their current end. It joins no group and commits
// nothing. Single-threaded.
#pragma once

#include <chrono>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/client/topic_rights.hpp"
#include "connect/kafka/consumer.hpp"

namespace weir::cli {

template <class T>
using text_result = std::expected<T, std::string>;

enum class start_at : std::uint8_t { end, beginning, offset, last };

struct cluster_access {
    std::string bootstrap;
    std::vector<std::pair<std::string, std::string>> settings = {};  // of [kafka]
    topic_rights rights = {};
};

struct read_plan {
    cluster_access cluster;
    std::vector<std::string> topics;  // names, or with * and ?
    std::optional<std::int32_t> partition;
    start_at start = start_at::end;
    std::int64_t number = 0;   // of start: the offset, or how many from the end of each partition
    bool to_end = false;       // ends where the partitions end when it begins
    bool uncommitted = false;  // records of open and aborted transactions too
    std::string group;         // whose committed offsets are asked for; reading needs none
    std::chrono::milliseconds patience{5000};       // for the first answer
    std::vector<std::string> optional_topics = {};  // names; read if they exist
    // With to_end: the partitions end here, and others are empty.
    std::optional<std::map<std::pair<std::string, std::int32_t>, std::int64_t>> ends = {};
};

connect::kafka::client_options client_options_of(const read_plan& plan);

class topic_reader {
  public:
    using visitor = connect::kafka::consumer::visitor;
    struct range {
        std::int64_t begin = 0;
        std::int64_t end = 0;
    };
    using ranges = std::map<std::pair<std::string, std::int32_t>, range>;

    // Connects and finds the topics; a sentence when nobody answers or a topic is not there. A
    // pattern may match none, and later ones.
    static text_result<std::unique_ptr<topic_reader>> open(read_plan plan);
    ~topic_reader();

    // Waits for records at most `timeout`, visits at most `count_max`. Fails with what cannot heal;
    // with to_end also when nothing comes for too long.
    text_result<std::size_t> poll(std::chrono::milliseconds timeout, std::size_t count_max,
                                  const visitor& visit);
    // Whether all partitions are read to their ends; only with to_end.
    bool at_end() const { return plan_.to_end && has_begun_ && open_.empty(); }

    // With to_end, at the end: fetches nothing for `pause`, then continues with about `count` of
    // the newest offsets. Returns the number of offsets that it skips.
    text_result<std::int64_t> skip_to_newest(std::chrono::milliseconds pause, std::int64_t count);

    // How much of what is to be read is read, from 0 to 1; only with to_end.
    double done() const;

    text_result<bool> is_compacted(const std::string& topic);

    // What is read of each partition. It may be changed before the first poll(). With to_end, an
    // empty range is not read.
    ranges& parts() { return parts_; }
    connect::kafka::consumer& client() { return *consumer_; }
    // Ends the client, which otherwise keeps fetching until the process exits. Call it last.
    void close() { consumer_.reset(); }

  private:
    using clock = std::chrono::steady_clock;
    explicit topic_reader(read_plan plan) : plan_(std::move(plan)) {}

    text_result<void> find_topics();
    text_result<void> add(const std::string& topic, std::int32_t partition);
    text_result<void> assign();
    bool wants(const std::string& topic) const;
    bool admits(const std::string& topic);
    void on_problem(const connect::kafka::consumer::problem& what);
    // Whether the record is one of those to be read.
    bool note(const connect::kafka::message& record);

    read_plan plan_;
    std::unique_ptr<connect::kafka::consumer> consumer_;
    ranges parts_;
    std::set<std::pair<std::string, std::int32_t>> assigned_;
    std::set<std::pair<std::string, std::int32_t>> open_;  // not yet at their end
    std::map<std::pair<std::string, std::int32_t>, std::int64_t> reached_;
    std::set<std::string> denied_;  // already reported
    bool has_begun_ = false;
    clock::time_point next_look_;
    clock::time_point last_record_;
    std::optional<std::string> failure_;
};

// Visits the records that the topics have now, until `visit` returns false.
text_result<void> read_to_end(read_plan plan,
                              const std::function<bool(const connect::kafka::message&)>& visit);

// The error of open() for a topic that does not exist.
std::string missing_topic_text(const std::string& topic, const cluster_access& cluster);
// Who does not answer, and what to do about it.
std::string unreachable_text(const std::string& bootstrap, const std::string& reason);

}  // namespace weir::cli
