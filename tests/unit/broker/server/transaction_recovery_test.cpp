// Goal: however a crash of the machine tears a round of group commit apart, a transaction is whole
// or not at all, none hangs, and what was committed stays. Method: the data directory of a running
// node is copied; in the copy the logs of the coordinator and of two partitions lose what the last
// round gave them, in every combination; a node that starts on it is asked by a client.
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>

#include "base/endian.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "broker/client/producer.hpp"
#include "broker/client/reader.hpp"
#include "broker/controller/core/features.hpp"
#include "broker/controller/core/metadata_record.hpp"
#include "broker/protocol/batch_builder.hpp"
#include "broker/server/node.hpp"

namespace weir::broker {
namespace {

namespace files = std::filesystem;
using client::us_per_ms;

constexpr client::time_us patience = 20'000 * us_per_ms;
constexpr std::array<const char*, 2> topics = {"a", "b"};

// How long the three logs are: of the coordinator, of `a` and of `b`.
using lengths = std::array<std::uintmax_t, 3>;

// A shard commits in one write only while its syncs take less than a millisecond. The crashes here
// are copies of files, so a file system in memory serves as well as a disk.
files::path fast_directory() {
    constexpr std::uintmax_t needed = std::uintmax_t{256} << 20;
    std::error_code failed;
    const auto space = files::space("/dev/shm", failed);
    return !failed && space.available >= needed ? "/dev/shm" : files::temp_directory_path();
}

std::string content_of(const files::path& file) {
    std::string content(files::file_size(file), ' ');
    std::ifstream(file, std::ios::binary).read(content.data(), std::ssize(content));
    return content;
}

// Writes into the metadata log what a controller would, if this partition were given to broker 2.
void begin_reassignment(const files::path& partition) {
    const auto name = partition.filename().string();
    const auto id = content_of(partition / "partition.metadata");
    const protocol::partition_change_record change{
        .partition_id = partition_index(std::stoi(name.substr(name.rfind('-') + 1))),
        .topic_id = base::uuid::from_text(id.substr(id.rfind(' ') + 1, 22)).value_or(base::uuid()),
        .replicas = std::vector{node_id(1), node_id(2)},
        .adding_replicas = std::vector{node_id(2)}};
    const auto log = partition.parent_path() / "__cluster_metadata-0/00000000000000000000.log";
    const auto content = content_of(log);
    protocol::batch_options next;
    for (auto rest = base::as_bytes(content);
         const auto batch = protocol::batch_view::parse(rest);) {
        next.base_offset = batch->next_offset();
        next.partition_leader_epoch = batch->partition_leader_epoch();
        rest = rest.subspan(batch->size());
    }
    protocol::batch_builder builder;
    builder.add(0, std::nullopt,
                controller::encode_metadata_record(change, controller::level_with_directories));
    std::ofstream(log, std::ios::binary | std::ios::app) << base::as_text(builder.finish(next));
}

class transaction_recovery : public testing::Test {
  protected:
    transaction_recovery()
        : root_(fast_directory() / ("weir-transaction-recovery-" + std::to_string(::getpid()))),
          live_(root_ / "live") {
        base::configure_log({.level = base::log_level::off});
        files::remove_all(root_);
        files::create_directories(root_);
    }
    ~transaction_recovery() override { files::remove_all(root_); }

    static std::unique_ptr<node> start(const files::path& data, std::uint16_t port = 0) {
        config::settings written;
        config::read_properties("listeners=PLAINTEXT://127.0.0.1:" + std::to_string(port) +
                                    "\nlog.dirs=" + data.string() +
                                    "\nweir.metrics.listener=\nweir.shards=1\n"
                                    "weir.journal.bytes=33554432\n",
                                "test", written);
        auto made = node::start(config::make_broker_config(written));
        if (!made) throw std::runtime_error(made.error());
        return std::move(*made);
    }

    static client::client_settings settings(const node& of) {
        return {.bootstrap = {{.host = "127.0.0.1", .port = of.port()}},
                .client_id = "test",
                .transactional_id = "t",
                .linger = 1000 * us_per_ms};
    }

    // A producer of the id; one that was before is fenced.
    static std::unique_ptr<client::producer> connect(const node& to) {
        auto made = std::make_unique<client::producer>(
            settings(to), [](const client::report& each) { EXPECT_FALSE(each.error); });
        const auto ready = made->init_transactions(patience);
        EXPECT_TRUE(ready.has_value()) << ready.error().text;
        return made;
    }

    static void write(client::producer& to, const std::string& value,
                      std::size_t topics_count = 2) {
        put(to, value, topics_count);
        ASSERT_TRUE(to.flush(patience));
    }
    // Nothing is sent yet.
    static void put(client::producer& to, const std::string& value, std::size_t topics_count = 2) {
        for (const auto* topic : std::span(topics).first(topics_count)) {
            std::optional<client::failure> why;
            const auto bytes = base::as_bytes(value);
            auto how = client::append_result::full;
            while (how != client::append_result::taken) {
                how = to.append({.topic = topic,
                                 .partition = 0,
                                 .value = bytes,
                                 .timestamp_ms = base::wall_ms()},
                                why);
                ASSERT_FALSE(why.has_value()) << why->text;
                if (how != client::append_result::taken) to.poll(10 * us_per_ms);
            }
        }
    }
    static void begin(client::producer& with) { ASSERT_TRUE(with.begin_transaction().has_value()); }
    static void commit(client::producer& with) {
        const auto done = with.commit_transaction(patience);
        ASSERT_TRUE(done.has_value()) << done.error().text;
    }

    // The values of both topics for a read_committed consumer, up to `last` in each.
    static std::array<std::string, 2> committed(const node& on, const std::string& last) {
        std::array<std::string, 2> found;
        client::reader reader(settings(on), {.wait_max = 50 * us_per_ms}, {});
        for (const auto* topic : topics)
            reader.add(topic, 0, client::at_beginning);
        const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(20);
        const auto all = [&] {
            return std::ranges::all_of(found,
                                       [&](const auto& each) { return each.ends_with(last); });
        };
        while (!all() && std::chrono::steady_clock::now() < until) {
            client::kept_memory memory;
            reader.poll(
                100 * us_per_ms, -1, 100,
                [&](const client::read_partition& of, const client::fetched_record& record) {
                    found.at(of.topic == topics[0] ? 0 : 1) += base::as_text(*record.value);
                },
                memory);
        }
        return found;
    }

    // The log of the only partition of __transaction_state that has something, and of the topics.
    static std::array<files::path, 3> logs(const files::path& data) {
        const std::string first = "00000000000000000000.log";
        std::array<files::path, 3> found = {"", data / "a-0" / first, data / "b-0" / first};
        for (const auto& each : files::directory_iterator(data)) {
            const bool of_state =
                each.path().filename().string().starts_with("__transaction_state");
            if (of_state && files::file_size(each.path() / first) > 0)
                found[0] = each.path() / first;
        }
        return found;
    }
    lengths now() const {
        lengths out{};
        for (std::size_t at = 0; at < out.size(); ++at)
            out[at] = files::file_size(logs(live_)[at]);
        return out;
    }

    // Where batches end in a file, from `from` to `to`.
    static std::vector<std::uintmax_t> ends(const files::path& file, std::uintmax_t from,
                                            std::uintmax_t to) {
        constexpr std::size_t prefix = 12;  // offset and length
        std::vector<std::uintmax_t> out = {from};
        std::ifstream in(file, std::ios::binary);
        while (out.back() < to) {
            std::array<char, prefix> head{};
            in.seekg(static_cast<std::streamoff>(out.back()));
            in.read(head.data(), head.size());
            const auto length =
                base::load_be<std::int32_t>(reinterpret_cast<const std::byte*>(head.data()) + 8);
            out.push_back(out.back() + prefix + static_cast<std::uintmax_t>(length));
        }
        return out;
    }

    // What a crash leaves: each log as long as told, no journal, no sign of a clean stop.
    files::path crashed(const lengths& keep) {
        const auto image = root_ / ("image-" + std::to_string(++images_));
        files::copy(live_, image, files::copy_options::recursive);
        const auto paths = logs(image);
        for (std::size_t at = 0; at < keep.size(); ++at)
            files::resize_file(paths[at], keep[at]);
        for (const auto& each : files::directory_iterator(image)) {
            if (each.path().filename().string().starts_with("commit-journal")) {
                files::remove(each.path());
            }
        }
        return image;
    }

    // Where the journal of a directory has its rounds.
    static std::vector<std::uintmax_t> journal_rounds(const files::path& data) {
        constexpr std::uintmax_t block = 4096;
        std::vector<std::uintmax_t> out;
        const auto path = data / "commit-journal-0";
        std::ifstream in(path, std::ios::binary);
        for (std::uintmax_t at = 0; in && at < files::file_size(path); at += block) {
            std::string head(4, ' ');
            in.seekg(static_cast<std::streamoff>(at));
            in.read(head.data(), 4);
            if (head == "WRJ1") out.push_back(at);
        }
        return out;
    }

    // Every combination of what the logs may keep between two moments.
    std::vector<lengths> combinations(const lengths& from, const lengths& to) const {
        const auto paths = logs(live_);
        std::vector<lengths> out;
        for (const auto first : ends(paths[0], from[0], to[0])) {
            for (const auto second : ends(paths[1], from[1], to[1])) {
                for (const auto third : ends(paths[2], from[2], to[2]))
                    out.push_back({first, second, third});
            }
        }
        return out;
    }

    // A new client of the same id after the crash: what is committed now, with one more
    // transaction.
    std::array<std::string, 2> committed_after(const lengths& keep) {
        return committed_in(crashed(keep));
    }
    static std::array<std::string, 2> committed_in(const files::path& image) {
        const auto again = start(image);
        auto next = connect(*again);
        begin(*next);
        write(*next, "9");
        commit(*next);
        next.reset();  // a node that stops waits for its clients to go
        auto found = committed(*again, "9");
        again->stop();
        files::remove_all(image);
        return found;
    }

    static std::string told(const lengths& keep, const lengths& from) {
        std::string out = "kept of the coordinator's log, a and b:";
        for (std::size_t at = 0; at < keep.size(); ++at)
            out += " " + std::to_string(keep[at] - from[at]);
        return out;
    }

    files::path root_;
    files::path live_;
    int images_ = 0;
};

TEST_F(transaction_recovery, commits_nothing_with_offsets_of_a_former_group_member) {
    const auto running = start(live_);
    const auto writer = connect(*running);
    client::group_offsets offsets{.group = "g", .entries = {{.topic = "a", .offset = 1}}};
    begin(*writer);
    write(*writer, "1");
    ASSERT_TRUE(writer->add_offsets(offsets).has_value());
    commit(*writer);

    offsets.member = "gone";
    offsets.generation = 1;
    begin(*writer);
    put(*writer, "2");
    ASSERT_TRUE(writer->add_offsets(offsets).has_value());
    const auto refused = writer->commit_transaction(patience);
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error().code, error_code::unknown_member_id);
    ASSERT_TRUE(writer->abort_transaction(patience).has_value());

    begin(*writer);
    write(*writer, "3");
    commit(*writer);
    EXPECT_EQ(committed(*running, "3"), (std::array<std::string, 2>{"13", "13"}));
}

TEST_F(transaction_recovery, a_transaction_is_whole_or_not_at_all) {
    using both = std::array<std::string, 2>;
    const auto node = start(live_);
    const auto client = connect(*node);
    for (const auto* topic : topics)
        ASSERT_TRUE(client->create_topic({.name = topic, .partitions = 1}, patience).has_value());
    begin(*client);
    write(*client, "1");
    commit(*client);
    const auto first = now();
    begin(*client);
    write(*client, "2");
    const auto written = now();
    commit(*client);
    auto decided = now();
    // The record behind the decision says that the markers are durable.
    decided[0] = ends(logs(live_)[0], written[0], decided[0]).at(1);
    begin(*client);
    write(*client, "3", 1);
    const auto next = now();

    // The round of the second one's records.
    for (const auto& keep : combinations(first, written))
        EXPECT_EQ(committed_after(keep), both({"19", "19"})) << told(keep, first);
    // That of its decision: any trace of it, and the transaction was committed.
    for (const auto& keep : combinations(written, decided)) {
        const auto expected = keep == written ? both({"19", "19"}) : both({"129", "129"});
        EXPECT_EQ(committed_after(keep), expected) << told(keep, written);
    }
    // That of the third one's records, which nobody commits.
    for (const auto& keep : combinations(decided, next))
        EXPECT_EQ(committed_after(keep), both({"129", "129"})) << told(keep, decided);
}

TEST_F(transaction_recovery, a_commit_is_resumed_after_a_reassignment_during_the_outage) {
    const auto node = start(live_);
    const auto client = connect(*node);
    for (const auto* topic : topics)
        ASSERT_TRUE(client->create_topic({.name = topic, .partitions = 1}, patience).has_value());
    begin(*client);
    write(*client, "1");
    auto keep = now();
    commit(*client);
    keep[1] = now()[1];  // only the marker of `a` has reached the disk
    for (const std::size_t moved : {0U, 1U}) {
        const auto image = crashed(keep);
        begin_reassignment(logs(image).at(moved).parent_path());
        EXPECT_EQ(committed_in(image), (std::array<std::string, 2>{"19", "19"})) << moved;
    }
}

// Records, decision and markers are one write to the journal: torn, it leaves none of them.
TEST_F(transaction_recovery, one_that_is_committed_with_its_records_is_one_write) {
    const auto node = start(live_);
    const auto client = connect(*node);
    for (const auto* topic : topics)
        ASSERT_TRUE(client->create_topic({.name = topic, .partitions = 1}, patience).has_value());
    const auto commit_one = [&](const std::string& value) {
        begin(*client);
        put(*client, value);
        commit(*client);
    };
    std::string before;
    for (int count = 0; count < 40; ++count) {
        commit_one("1");
        before += "1";
    }
    // It takes more writes after a slow sync, and while the logs' own files are being written.
    const auto whole = root_ / "whole";
    std::vector<std::uintmax_t> rounds;
    for (bool is_one_write = false; !is_one_write; before += "1") {
        ASSERT_LT(before.size(), 200U);
        const auto earlier_rounds = journal_rounds(live_).size();
        const auto earlier_logs = now();
        commit_one("1");
        files::remove_all(whole);
        files::copy(live_, whole, files::copy_options::recursive);
        rounds = journal_rounds(whole);
        is_one_write = rounds.size() == earlier_rounds + 1 && now() == earlier_logs;
    }
    const auto torn = root_ / "torn";
    files::copy(whole, torn, files::copy_options::recursive);
    std::fstream out(torn / "commit-journal-0", std::ios::binary | std::ios::in | std::ios::out);
    out.seekp(static_cast<std::streamoff>(rounds.back() + 100));
    out.write("torn", 4);
    out.close();
    using both = std::array<std::string, 2>;
    EXPECT_EQ(committed_in(whole), both({before + "9", before + "9"}));
    before.pop_back();
    EXPECT_EQ(committed_in(torn), both({before + "9", before + "9"}));
}

// The coordinator has lost the transaction, its partitions have it.
TEST_F(transaction_recovery, a_client_goes_on_with_its_transaction) {
    auto node = start(live_);
    const auto port = node->port();
    const auto client = connect(*node);
    for (const auto* topic : topics)
        ASSERT_TRUE(client->create_topic({.name = topic, .partitions = 1}, patience).has_value());
    begin(*client);
    write(*client, "1");
    commit(*client);
    const auto before = now();
    begin(*client);
    write(*client, "2");
    const auto written = now();
    const auto image = crashed({before[0], written[1], written[2]});
    node->stop();
    node = start(image, port);
    write(*client, "3");
    commit(*client);
    EXPECT_EQ(committed(*node, "3"), (std::array<std::string, 2>{"123", "123"}));
}

}  // namespace
}  // namespace weir::broker
