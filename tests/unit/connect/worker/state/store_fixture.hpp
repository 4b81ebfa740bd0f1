// A durable store on a real file, with a topic in memory and a memory_store as its model.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <vector>

#include "base/prng.hpp"
#include "connect/data/memory_store.hpp"
#include "connect/worker/state/durable_store.hpp"
#include "connect/worker/state/format.hpp"

namespace weir::connect::state {

struct memory_topic final : changelog_reader {
    struct record {
        std::int64_t offset;
        std::string key;
        std::optional<std::string> value;
    };
    std::vector<record> records;
    std::size_t committed_count = 0;
    changelog_range offsets;
    std::int64_t read_from = -1;

    store_result<changelog_range> range() override { return offsets; }
    store_result<void> read(changelog_range range, const visitor& visit) override {
        read_from = range.begin;
        for (const auto& each : records) {
            if (each.offset >= range.begin && !visit(each.offset, each.key, each.value)) break;
        }
        return {};
    }
    bool send(std::string_view key, optional_bytes value) {
        records.push_back({offsets.end++, std::string(key), std::optional<std::string>(value)});
        return true;
    }
    void end_transaction(bool commits) {
        if (records.size() > committed_count) ++offsets.end;
        if (!commits) records.resize(committed_count);
        committed_count = records.size();
    }
    // Also removes tombstones.
    void compact() {
        std::map<std::string, std::int64_t> last;
        for (const auto& each : records)
            last[each.key] = each.value ? each.offset : -1;
        std::erase_if(records, [&](const auto& each) { return last[each.key] != each.offset; });
        committed_count = records.size();
    }
};

class store_fixture : public testing::Test {
  public:
    void SetUp() override {
        options.data_dir = std::filesystem::temp_directory_path() / "weir-store-XXXXXX";
        ASSERT_NE(::mkdtemp(options.data_dir.data()), nullptr);
        options.group = "g";
        options.send = std::bind_front(&memory_topic::send, &topic);
        reopen();
    }
    void TearDown() override { std::filesystem::remove_all(options.data_dir); }

    std::string path() const { return options.data_dir + "/state/g/state.mdb"; }

    // Aborts the open transaction, as the next run does.
    store_result<std::unique_ptr<durable_store>> try_open() {
        store.reset();
        topic.end_transaction(false);
        model = committed;
        return durable_store::open(options, topic);
    }
    void reopen() {
        auto opened = try_open();
        if (!opened) throw std::runtime_error(opened.error().text);
        store = std::move(*opened);
    }
    void commit_in_kafka() {
        ASSERT_TRUE(store->send_changes());
        topic.end_transaction(true);
        committed = model;
    }
    void commit() {
        commit_in_kafka();
        store->on_committed();
    }
    void put(const std::string& key, const std::string& value) {
        store->put(key, value);
        model.put(key, value);
    }
    void erase(const std::string& key) {
        store->erase(key);
        model.erase(key);
    }
    void fill(int count, const std::string& value) {
        for (int index = 0; index < count; ++index)
            put("aa" + std::to_string(index), value);
    }

    bool scans_alike(const std::string& from, std::uint64_t count) {
        auto found = store->seek(from);
        auto wanted = model.seek(from);
        for (; found && wanted && count > 0; --count) {
            if (found->key != wanted->key || found->value != wanted->value) return false;
            found = store->next();
            wanted = model.next();
        }
        return found.has_value() == wanted.has_value();
    }
    bool equals_model() {
        return scans_alike("", UINT64_MAX) && !store->has_failed() &&
               write_commit(0, store->usage()) == write_commit(0, model.usage());
    }
    bool has_failed_with(store_errc kind) const {
        const auto& failure = store->failure();
        return failure && failure->kind == kind && !store->seek("") && !store->send_changes();
    }

    store_options options;
    memory_topic topic;
    data::memory_store model;
    data::memory_store committed;
    std::unique_ptr<durable_store> store;
};

}  // namespace weir::connect::state
