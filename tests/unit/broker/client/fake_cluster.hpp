// fake_cluster: brokers as the client's core meets them: leaders, sequences, a transaction
// coordinator, in memory and in one thread. What a client should not send is counted in `faults`.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "broker/client/core/client_types.hpp"

namespace weir::test {

class fake_cluster {
  public:
    struct options {
        int nodes = 3;
        std::int16_t transaction_version = 2;
        bool transactional = true;
        bool commits_with_records = false;  // as Weir's
        std::int64_t batch_bytes_max = 1048588;
    };
    explicit fake_cluster(options how) : options_(how) {}

    // If the topic exists, it is deleted first.
    void make_topic(const std::string& name, int partitions);
    // A whole request frame, size included, as `node` gets it at this time; gives the answer's
    // frame without its size.
    base::bytes handle(int node, base::bytes request, std::int64_t now);
    void move_leader(const std::string& topic, int partition, int node);
    void move_coordinator(int node) { coordinator_ = node; }
    // The next Produce of this partition is answered with this error and not taken.
    void refuse_once(broker::error_code error) { refusals_.push_back(error); }
    // Another producer with the same id begins.
    void fence() { ++epoch_; }

    // Values that a read_committed consumer sees, in order.
    std::vector<std::string> committed(const std::string& topic, int partition) const;
    const std::vector<std::string>& faults() const { return faults_; }
    int joins() const { return joins_; }
    int ends() const { return ends_; }
    int produces() const { return produces_; }
    static broker::client::server_address address_of(int node) {
        return {.host = "node", .port = static_cast<std::uint16_t>(1000 + node)};
    }

  private:
    enum class fate { plain, open, committed, aborted };
    struct entry {
        std::string value;
        std::int16_t epoch = 0;
        fate what = fate::plain;
    };
    struct partition {
        int leader = 0;
        int leader_epoch = 0;
        std::uint64_t topic_id = 0;
        std::vector<entry> log;
        std::int16_t epoch = -1;
        std::int32_t next_sequence = 0;
        std::map<std::int32_t, std::int64_t> recent;  // offsets of batches by first sequence
        bool open = false;
    };
    using place = std::pair<std::string, int>;

    template <class Request>
    static Request decoded(broker::protocol::reader& in, std::int16_t version);
    base::bytes metadata(broker::protocol::reader& in, std::int16_t version, std::int32_t id);
    base::bytes produce(int node, broker::protocol::reader& in, std::int16_t version,
                        std::int32_t id, std::int64_t now);
    base::bytes coordinate(int node, std::int16_t key, broker::protocol::reader& in,
                           std::int16_t version, std::int32_t id, std::int64_t now);
    base::bytes join(int node, broker::protocol::reader& in, std::int16_t version, std::int32_t id,
                     std::int64_t now);
    broker::error_code append(const place& where, base::bytes_view batch, std::int16_t version,
                              std::int64_t now, std::int64_t& offset);
    broker::error_code end(std::int16_t epoch, bool commits, std::int64_t now, bool with_epochs);
    broker::error_code check(int node, std::int16_t epoch, std::int64_t now) const;

    options options_;
    std::map<place, partition> partitions_;
    std::vector<broker::error_code> refusals_;
    std::vector<std::string> faults_;
    std::uint64_t topics_made_ = 0;
    int coordinator_ = 0;
    std::int16_t epoch_ = -1;
    bool ongoing_ = false;
    bool last_commits_ = false;
    std::int16_t ended_epoch_ = -1;
    std::set<place> joined_;
    std::int64_t ending_until_ = 0;
    int joins_ = 0;
    int ends_ = 0;
    int produces_ = 0;
};

}  // namespace weir::test
