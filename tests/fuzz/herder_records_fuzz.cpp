// The herder's two topics, which anyone with the right may write. Whatever they contain, a member
// joins, stops writing, and runs a connector that is created afterwards. Input: lines of a key, a
// space and a value; a line without a space is a tombstone. Each line is applied to both topics.
#include "base/text/lists.hpp"
#include "connect/herder/core/herder_core.hpp"
#include "connect/herder/core/record_format.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connect::herder::core;

void check_round_trips(const record& stored) {
    if (const auto key = read_key(stored.key)) require(write_key(*key) == stored.key);
    const auto value = stored.value.value_or("");
    if (const auto read = read_definition(value))
        require(read_definition(write_definition(*read))->config == read->config);
    if (const auto read = read_assignment(value))
        require(read_assignment(write_assignment(*read)) == read);
    if (const auto read = read_history(value)) require(read_history(write_history(*read)) == read);
    if (const auto read = read_report(value))
        require(read_report(write_report(*read))->tasks.size() == read->tasks.size());
}

class fuzzed_member {
  public:
    fuzzed_member() {
        core_.set_file({{.name = "f", .kind = "sink", .tasks = 2, .file = "p.toml"}});
        core_.set_brokers({.has_session = true, .live = {"self"}});
        core_.config_loaded();
    }

    void apply(const record& stored) {
        core_.apply_config(stored, offset_++);
        core_.apply_status(stored);
        step();
        (void)core_.plan();
    }

    void check() {
        (void)core_.status();
        (void)core_.hazards();
        for (const auto& name : core_.names()) {
            require(core_.status_of(name));
            (void)core_.is_settled(name);
            (void)core_.start_call(name, "");
            commit(core_.decide({.kind = change_kind::restart, .name = name})->writes);
        }
        settle();
        const std::string name = "no key has a space";
        commit(core_.decide({.name = name, .connector = {.kind = "source"}})->writes);
        require(core_.owns(name, 0));
    }

  private:
    void step() {
        for (const auto& order : core_.step(now_ += 1000).orders)
            core_.observe(order.name, order.sequence, {});
    }

    void commit(const records& writes) {
        for (const auto& each : writes)
            core_.apply_config(each, offset_++);
    }

    void settle() {
        for (auto rounds = offset_ + 10; rounds > 0; --rounds) {
            step();
            step();
            const auto writes = core_.plan();
            if (writes.empty()) return;
            commit(writes);
        }
        require(false);
    }

    herder_core core_{{.mode = group_mode::brokers, .id = "a", .incarnation = "self"}};
    std::int64_t offset_ = 0;
    time_ms now_ = 0;
};

}  // namespace

std::vector<base::bytes> seeds() {
    const definition offered{.kind = "sink", .tasks = 3, .file = "q.toml", .checksum = "1"};
    const std::vector<std::string> lines = {
        "member/a " + write_member({.incarnation = "self", .address = "a:1"}),
        "member/b " + write_member({.incarnation = "b1", .address = "b:1"}),
        "offer/b/f " + write_definition(offered),
        "history/f " +
            write_history({.editions = {{"1", "a"}, {}, {"2", "b"}}, .kind = "sink", .was = "c"}),
        "connector/c " + write_definition({.kind = "source", .config = {{"k", "v"}}}),
        "assignment/f " + write_assignment({{"a", "b"}, {"b", "b"}, {"b", ""}}),
        "assignment/c " + write_assignment({{"b", "a"}}),
        "target/c " + write_target(target_state::stopped),
        "restart/f " + write_restarts({1, 2147483647}),
        "logger/root " + write_level("DEBUG"),
        "balance " + write_marker(),
        "heartbeat/self " + write_heartbeat(5),
        "report/b1/f " + write_report({.performed = 8, .tasks = {{.task = 1, .problem = "p"}}}),
        "topic/t/c " + write_marker(),
        "call/b1.1/f " + write_call({.to = "self", .body = "{}"}),
        "connector/d"};
    return {base::to_bytes(base::as_bytes(base::join(lines, "\n")))};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    const auto text = fuzz::text_of(fuzz::input(data, size).take_rest());
    fuzz::fuzzed_member member;
    for (const auto line : base::split(text, '\n')) {
        const auto space = line.find(' ');
        connect::herder::core::record stored{.key = std::string(line.substr(0, space))};
        if (space != line.npos) stored.value = line.substr(space + 1);
        fuzz::check_round_trips(stored);
        member.apply(stored);
    }
    member.check();
    return 0;
}
