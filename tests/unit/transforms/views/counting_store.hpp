// counting_store: passes all calls on to another store, and counts them.
#pragma once

#include "connect/data/state_store.hpp"

namespace weir::transforms::views {

class counting_store final : public connect::data::state_store {
  public:
    explicit counting_store(connect::data::state_store& inner) : inner_(inner) {}

    std::optional<std::string_view> get(std::string_view key) override { return inner_.get(key); }
    void put(std::string_view key, std::string_view value) override {
        ++writes;
        inner_.put(key, value);
    }
    void erase(std::string_view key) override {
        ++writes;
        inner_.erase(key);
    }
    std::optional<connect::data::state_entry> seek(std::string_view key) override {
        return inner_.seek(key);
    }
    std::optional<connect::data::state_entry> next() override {
        ++entries_read;
        return inner_.next();
    }
    std::map<std::uint16_t, connect::data::state_usage> usage() const override {
        return inner_.usage();
    }
    bool has_failed() const override { return false; }

    int entries_read = 0;
    int writes = 0;

  private:
    connect::data::state_store& inner_;
};

}  // namespace weir::transforms::views
