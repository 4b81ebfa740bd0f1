// gtid_set: the transactions that a server or a reader has. Pure.
//
// MySQL lists ranges of numbers for each server: "UUID:1-5:7,UUID:TAG:1". MariaDB lists the last
// transaction of each replication domain: "DOMAIN-SERVER-SEQUENCE,...".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connectors::mysql {

struct gtid {
    std::string source;  // MySQL: "UUID" or "UUID:TAG"; empty for MariaDB
    std::uint32_t domain = 0;
    std::uint32_t server = 0;
    std::uint64_t number = 0;  // 0: the transaction has no GTID

    bool is_set() const { return number != 0; }
    std::string text() const;
    bool operator==(const gtid&) const = default;
};

class gtid_set {
  public:
    static std::optional<gtid_set> parse(std::string_view text);
    std::string text() const;
    // The form that MySQL's COM_BINLOG_DUMP_GTID takes.
    std::string encoded() const;

    bool empty() const { return ranges_.empty() && domains_.empty(); }
    bool contains(const gtid& id) const;
    bool contains(const gtid_set& other) const;
    // MariaDB's last transaction in the domain; not set if there is none.
    gtid last_of(std::uint32_t domain) const;
    // MySQL's transactions with this UUID, with any tag.
    gtid_set of_server(std::string_view uuid) const;
    void add(const gtid& id);
    void add(const gtid_set& other);

    bool operator==(const gtid_set&) const = default;

  private:
    struct range {
        std::uint64_t first = 0;
        std::uint64_t last = 0;

        bool operator==(const range&) const = default;
    };
    struct domain_end {
        std::uint32_t server = 0;
        std::uint64_t number = 0;

        bool operator==(const domain_end&) const = default;
    };

    bool parse_ranges(std::string_view text);
    bool has_range(const std::string& source, range wanted) const;
    void add_range(const std::string& source, range added);

    std::map<std::string, std::vector<range>> ranges_;  // sorted, and not adjacent
    std::map<std::uint32_t, domain_end> domains_;
};

// MariaDB's gtid_binlog_state: the last transaction of each server in each domain. Unlike a
// gtid_set, it shows transactions that only one of two servers has.
class gtid_history {
  public:
    gtid_history() = default;
    // Skips what is not a GTID of MariaDB.
    explicit gtid_history(std::string_view text);
    std::string text() const;

    bool contains(const gtid& id) const;
    bool contains(const gtid_history& other) const;
    gtid_history of_server(std::uint32_t id) const;
    void add(const gtid& id);
    void add(const gtid_history& other);

  private:
    std::vector<gtid> ends_;
};

}  // namespace weir::connectors::mysql
