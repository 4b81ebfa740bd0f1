// Goal: a data directory of a later release is refused by the name of the file that says so, and is
// left as it is. Method: each kind of file in the versions that are known and in the next one, on a
// disk in memory that counts changes.
#include "broker/server/known_formats.hpp"

#include <gtest/gtest.h>

#include "tests/support/fault_disk.hpp"

namespace weir::broker::server {
namespace {

struct sample {
    std::string path;
    std::string known;
    std::string later;
    std::string version;  // of the later one
};

std::string bytes(std::initializer_list<int> all) {
    std::string out;
    for (const auto each : all)
        out += static_cast<char>(each);
    return out;
}

const std::vector<sample>& samples() {
    static const std::vector<sample> all = {
        {"meta.properties", "version=1\ncluster.id=version=7\nnode.id=1\n",
         "#\ncluster.id=x\nnode.id=1\nversion=2\n", "2"},
        {".kafka_cleanshutdown", "{\"version\":0}", "{\"version\":1,\"brokerEpoch\":7}", "1"},
        {"recovery-point-offset-checkpoint", "0\n1\na 0 5\n", "1\n1\na 0 5\n", "1"},
        {"log-start-offset-checkpoint", "0\n0\n", "2\n0\n", "2"},
        {"cleaner-offset-checkpoint", "0\n0\n", "1\n0\n", "1"},
        {"replication-offset-checkpoint", "0\n0\n", "1\n0\n", "1"},
        {"commit-journal-0", "WRJ1....", "WRJ2....", "2"},
        {"commit-journal-11", std::string(4096, '\0'), "WRJ9", "9"},
        {"__cluster_metadata-0/quorum-state", R"({"leaderId":1,"data_version":1})",
         R"({ "leaderId": 1, "data_version": 2 })", "2"},
        {"a-0/partition.metadata", "version: 0\ntopic_id: x", "version: 1\ntopic_id: x", "1"},
        {"a-0/leader-epoch-checkpoint", "0\n1\n0 0\n", "1\n1\n0 0\n", "1"},
        {"a-0/00000000000000000000.log",
         bytes({0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, 99, 0, 0, 0, 0, 2, 9}),
         bytes({0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, 99, 0, 0, 0, 0, 3, 9}), "3"},
        {"a-0/00000000000000000007.snapshot", bytes({0, 1, 9, 9}), bytes({0, 2, 9, 9}), "2"},
        {"a-0/00000000000000000000.txnindex", bytes({0, 0, 9, 9}), bytes({0, 1, 9, 9}), "1"},
    };
    return all;
}

class known_formats : public testing::Test {
  protected:
    void put(const std::string& path, const std::string& text) {
        const auto slash = path.find('/');
        if (slash != std::string::npos) (void)disk_.make_directory(path.substr(0, slash));
        disk_.put(path, base::to_bytes(text));
    }

    test::fault_disk disk_;
};

TEST_F(known_formats, of_today_are_opened) {
    EXPECT_TRUE(check_formats(disk_).has_value());
    for (const auto& each : samples())
        put(each.path, each.known);
    const auto known = check_formats(disk_);
    EXPECT_TRUE(known.has_value()) << known.error();
}

TEST_F(known_formats, of_a_later_release_are_refused_by_name_and_left_alone) {
    for (const auto& each : samples())
        put(each.path, each.known);
    for (const auto& each : samples()) {
        put(each.path, each.later);
        const auto changes = disk_.changes();
        const auto known = check_formats(disk_);
        ASSERT_FALSE(known.has_value()) << each.path;
        EXPECT_NE(known.error().find("/" + each.path + ": "), std::string::npos) << known.error();
        EXPECT_NE(known.error().find("version " + each.version + ","), std::string::npos)
            << known.error();
        EXPECT_EQ(base::as_text(disk_.content_of(each.path)), each.later);
        EXPECT_EQ(disk_.changes(), changes);
        put(each.path, each.known);
    }
}

// Whoever reads the file knows what to do about it.
TEST_F(known_formats, cannot_be_told_of_damaged_files) {
    for (const auto& text : {std::string(), std::string("\x01"), std::string("nonsense")}) {
        for (const auto& each : samples())
            put(each.path, text);
        const auto known = check_formats(disk_);
        EXPECT_TRUE(known.has_value()) << known.error();
    }
}

TEST_F(known_formats, are_not_read_into_what_a_power_failure_leaves) {
    base::prng random(1);
    for (const auto* begin : {"8(", "8\n", "12", ""}) {
        for (int round = 0; round < 200; ++round) {
            std::string text = begin;
            while (text.size() < 64)
                text += static_cast<char>(random.below(256));
            put("a-0/leader-epoch-checkpoint", text);
            put("a-0/00000000000000000000.log", text.substr(2));
            const auto known = check_formats(disk_);
            ASSERT_TRUE(known.has_value()) << known.error();
        }
    }
}

}  // namespace
}  // namespace weir::broker::server
