// source_rig: a Postgres source in the hand of a test: the host's side of the plugin ABI, positions
// kept as a host keeps them, a crash at any point.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "connect/plugin/component_settings.hpp"
#include "connectors/postgres/source/source.hpp"

namespace weir::connectors::postgres {

class source_rig {
  public:
    // All options have their defaults but the DSN.
    explicit source_rig(const std::string& dsn);
    ~source_rig();

    // As one writes it in the file; lists with commas, a table as its one "key=value". Before
    // start().
    void set(const std::string& option, const std::string& value);
    void unset(const std::string& option);
    // Begins from the positions that were committed. False: create() refused; see error().
    bool start();
    // What was polled since the last commit is as if it never had been.
    void crash();
    // One poll; what it gave is pending until commit(). False: it failed, see status() and error().
    // A slot claim is committed at once and followed by another poll.
    bool poll(std::chrono::milliseconds timeout = std::chrono::milliseconds(100));
    // The same without that commit.
    bool poll_once(std::chrono::milliseconds timeout = std::chrono::milliseconds(100));
    // As a host does: what is pending is durable. Nothing happens within a unit.
    void commit();
    // Polls and commits until `count` records are durable, polling again after errors that may
    // heal, and beginning again where the task asks for it. False: not within half a minute, or an
    // error for good.
    bool wait_for(std::size_t count);

    bool is_running() const { return task_ != nullptr; }
    weir_status status() const { return status_; }
    const std::string& error() const { return error_; }
    bool is_open() const { return open_; }
    bool has_pending_position() const { return !pending_positions_.empty(); }
    // Durable records: "op table key-or-row", as "c orders 1 name".
    const std::vector<std::string>& records() const { return durable_; }
    // Of these records: "topic key", as "test.public.orders 1".
    const std::vector<std::string>& keys() const { return keys_; }
    std::size_t pending() const { return pending_.size(); }
    const std::string& directory() const { return directory_; }
    int retries() const { return retries_; }
    int restarts() const { return restarts_; }
    std::map<std::string, std::string>& positions() { return positions_; }
    const std::vector<std::string>& log() const { return log_; }
    // Also while the source's own threads work.
    bool has_logged(std::string_view part) const;
    // The last value of a metric, whatever its labels; -1: none.
    double metric(const std::string& name) const;

  private:
    std::string directory_;
    std::vector<connect::plugin::component_setting> settings_;
    weir_host host_ = {};
    void* task_ = nullptr;
    weir_status status_ = WEIR_OK;
    std::string error_;
    bool open_ = false;
    int retries_ = 0;
    int restarts_ = 0;
    std::uint64_t batches_ = 0;
    std::vector<std::string> pending_;
    std::map<std::string, std::string> pending_positions_;
    std::vector<std::string> durable_;
    std::vector<std::string> pending_keys_;
    std::vector<std::string> keys_;
    std::map<std::string, std::string> positions_;
    std::vector<std::string> log_;
    std::map<std::string, double> metrics_;
};

}  // namespace weir::connectors::postgres
