// A storage in memory and a catalog that fail, lose answers and apply requests late, by a seed.
#pragma once

#include <deque>

#include "base/prng.hpp"
#include "connectors/iceberg/catalog/path_catalog.hpp"

namespace weir::connectors::iceberg {

struct chance {
    base::prng random;
    bool has_faults = true;

    bool one_in(std::uint64_t count) { return random.below(count) == 0; }
    bool fault(std::uint64_t one_in_count) { return has_faults && one_in(one_in_count); }
};

class memory_storage final : public storage {
  public:
    explicit memory_storage(chance& dice) : dice_(dice) {}

    std::map<std::string, std::string> files;

    result<std::unique_ptr<file_output>> create(const std::string& location) override {
        if (dice_.fault(300)) return retry_for("the store is down");
        return std::make_unique<output>(files[location]);
    }
    result<bool> publish(const std::string& location, const std::string& bytes) override {
        const bool is_ours = files.try_emplace(location, bytes).second;
        if (dice_.fault(30)) return retry_for("the answer is lost");
        return is_ours;
    }
    result<> replace(const std::string& location, const std::string& bytes) override {
        files[location] = bytes;
        return {};
    }
    result<std::optional<std::string>> find(const std::string& location) override {
        if (dice_.fault(500)) return retry_for("the store is down");
        const auto found = files.find(location);
        return found == files.end() ? std::nullopt : std::optional(found->second);
    }
    result<std::string> read(const std::string& location, std::uint64_t offset,
                             std::uint64_t size) override {
        const auto whole = storage::read(location);
        return whole ? whole->substr(offset, size) : whole;
    }
    result<std::vector<std::string>> list(const std::string& prefix) override {
        std::vector<std::string> out;
        for (auto each = files.lower_bound(prefix);
             each != files.end() && each->first.starts_with(prefix); ++each)
            out.push_back(each->first);
        return out;
    }
    result<> remove(const std::string& location) override {
        files.erase(location);
        return {};
    }

  private:
    struct output final : file_output {
        explicit output(std::string& content) : content(content) {}
        result<> append(std::string_view bytes) override {
            content += bytes;
            return {};
        }
        result<> finish() override { return {}; }
        std::string& content;
    };

    chance& dice_;
};

class unreliable_catalog final : public catalog {
  public:
    unreliable_catalog(chance& dice, std::shared_ptr<storage> files)
        : real(make_path_catalog("/weir-simulation", std::move(files))),
          dice_(dice),
          has_transactions_(dice.one_in(2)) {}

    std::unique_ptr<catalog> real;
    std::deque<commit_request> delayed;
    std::function<void()> before_commit;

    result<std::optional<loaded_table>> load(const table_name& name) override {
        return real->load(name);
    }
    result<> create(const table_name& name, const table_creation& wanted) override {
        return real->create(name, wanted);
    }
    result<std::vector<table_name>> list() override { return real->list(); }
    result<bool> has_transactions() override { return has_transactions_; }
    // Like Apache's catalog, it applies a transaction table by table.
    result<std::shared_ptr<const table_metadata>> commit(
        std::span<const commit_request> requests) override {
        if (dice_.fault(8)) before_commit();
        for (const auto& each : requests) {
            if (dice_.fault(10)) {
                delayed.push_back(each);
                return retry_for("the request is late");
            }
            const auto done = real->commit({&each, 1});
            if (dice_.fault(10)) return retry_for("the answer is lost");
            if (!done || requests.size() == 1) return done;
        }
        return nullptr;
    }

  private:
    chance& dice_;
    bool has_transactions_;
};

}  // namespace weir::connectors::iceberg
