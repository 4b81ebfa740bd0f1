#include "tests/sim/scenario.hpp"

#include <unistd.h>

#include "tests/sim/clients.hpp"
#include "tests/sim/cluster.hpp"

namespace weir::sim {
namespace {

constexpr io::duration run_time = 60s;
constexpr io::duration settling_time = 120s;  // after the last fault has begun

constexpr std::array layouts = {layout{},
                                layout{},
                                layout{},
                                layout{.nodes = 4},
                                layout{.voters = 5, .nodes = 5},
                                layout{.voters = 1, .first_broker = 2, .nodes = 4},
                                layout{.first_broker = 4, .nodes = 6}};

class scenario : cluster {
  public:
    scenario(std::uint64_t seed, bool tells_story)
        : cluster(seed, tells_story),
          is_durable_(world_.chance(80)),
          replicas_(is_durable_ && world_.chance(10) ? 1 : 3),
          min_isr_(choose_min_isr()),
          changes_features_(is_durable_ && world_.chance(15)),
          may_lose_copy_(is_durable_ && min_isr_ >= 2 && !changes_features_) {
        wire_.quality = {.delay_max = world_.chance(70) ? 1ms : 30ms,
                         .losses = world_.chance(50) ? 0U : 3U,
                         .duplicates = world_.chance(50) ? 0U : 20U};
        const auto& shape = layouts[world_.random().below(layouts.size())];
        start(shape, properties());
    }

    [[noreturn]] void run(std::uint64_t& trace) {
        const bool has_one_fault = min_isr_ < replicas_ && world_.chance(18);
        workload_options options{.brokers = brokers(),
                                 .pause_max = world_.chance(20) ? 400ms : 1500ms,
                                 .replicas = replicas_,
                                 .min_isr = min_isr_,
                                 .reassigns = !has_one_fault && world_.chance(40),
                                 .deletes = world_.chance(50),
                                 .changes_configs = !has_one_fault && world_.chance(40),
                                 .changes_features = changes_features_};
        clients load(world_, wire_, referee_, std::move(options));
        has_one_fault ? survive_one_fault(load) : inject_faults();
        wire_.quality = {};
        load.finish();
        // Once the faults are over, every client must succeed and every replica must catch up.
        const auto limit = world_.now() + settling_time;
        if (!world_.run(limit, [&load] { return load.have_finished(); })) {
            give_up("the clients are stuck; the last error was " + load.last_error());
        }
        settle(limit);
        load.check_results();
        trace = world_.trace();
        ::_exit(0);
    }

  private:
    int any_node() { return 1 + static_cast<int>(world_.random().below(machines().size())); }

    int choose_min_isr() {
        if (replicas_ == 1 || (is_durable_ && world_.chance(25))) return 1;
        return world_.chance(12) ? 3 : 2;
    }

    std::string properties() {
        const bool is_impatient = world_.chance(50);
        const int snapshot_bytes = world_.chance(50) ? 1500 : 20'000'000;
        const int journal_bytes = world_.chance(25) ? 0 : 1024 * 1024;
        return fmt::format(
            "weir.flush={0}\nweir.journal.bytes={1}\n"
            "min.insync.replicas={2}\ntransaction.state.log.min.isr={2}\n"
            "offsets.topic.replication.factor={3}\ntransaction.state.log.replication.factor={3}\n"
            "replica.lag.time.max.ms={4}\nbroker.session.timeout.ms={5}\n"
            "metadata.log.max.record.bytes.between.snapshots={6}\n"
            "log.flush.offset.checkpoint.interval.ms=8000\n"
            "group.consumer.min.session.timeout.ms=6000\ngroup.consumer.session.timeout.ms=6000\n"
            "group.consumer.min.heartbeat.interval.ms=1000\n"
            "group.consumer.heartbeat.interval.ms=1000\n",
            is_durable_ ? "commit" : "os", journal_bytes, min_isr_, replicas_,
            is_impatient ? 3000 : 30'000, is_impatient ? 4500 : 9000, snapshot_bytes);
    }

    void inject_faults() {
        const auto calm_max = world_.chance(50) ? 4s : 12s;
        const auto end = world_.now() + run_time;
        while (world_.now() < end) {
            idle(std::min(world_.between(0s, calm_max), end - world_.now()));
            for (bool is_more = true; is_more; is_more = world_.chance(25)) {
                inject();
                idle(world_.between(0ms, 30ms));
            }
        }
    }

    // docs/CLUSTER.md: writes continue without any one node, unless it is the only controller.
    void survive_one_fault(const clients& load) {
        idle(world_.between(8s, 12s));
        int node = any_node();
        while (node == 1 && layout_.voters == 1)
            node = any_node();
        const auto end = world_.now() + run_time;
        const auto* what = apply_lasting_fault(host(node), run_time);
        world_.say(fmt::format("n{}: {}", node, what));
        idle(5s);
        const auto before = load.progress();
        idle(end - world_.now());
        for (std::size_t partition = 0; partition < before.size(); ++partition) {
            if (load.progress().at(partition) >= before.at(partition) + 3) continue;
            give_up(fmt::format("t-{} takes no writes while one node is {}", partition, what));
        }
    }

    const char* apply_lasting_fault(machine& on, io::duration time) {
        switch (world_.random().below(is_durable_ ? 7 : 6)) {
            case 0:
                on.kill(time);
                return "killed";
            case 1:
                on.pause(time);
                return "paused";
            case 2:
                for (int other = 1; other <= layout_.nodes; ++other) {
                    wire_.cut(on.host().number, other, time);
                    wire_.cut(other, on.host().number, time);
                }
                return "cut off";
            case 3:
                return fill_disk(on, time);
            case 4:
            case 5:
                return hang_disk(on, time);
            default:
                return fail_disk(on, time);
        }
    }

    const char* fill_disk(machine& on, io::duration time) {
        on.disk().fail_writes(ENOSPC);
        world_.after(time, [&on] { on.disk().fail_writes(0); });
        return "out of disk space";
    }

    const char* hang_disk(machine& on, io::duration time) {
        on.host().hangs_until = world_.now() + time;
        return "waiting for its disk";
    }

    // A failed sync drops records, which only the other replicas' syncs make up for.
    const char* fail_disk(machine& on, io::duration time) {
        if (!is_durable_) return "spared";
        constexpr std::array paths = {"-0/", "t-1/", "metadata-0/", "commit-journal"};
        const std::string call = world_.chance(50) ? "sync" : "write";
        on.disk().fail(call, EIO, paths.at(world_.random().below(paths.size())));
        world_.after(time, [&on, call] { on.disk().fail(call, 0); });
        // The only copy of a log stays offline until its node is restarted.
        if (replicas_ == 1 || (layout_.voters == 1 && on.config().is_voter())) {
            world_.after(time + 1ms, [&on] { on.stop(1s); });
        }
        return "getting I/O errors";
    }

    // Once a run, so that a whole copy remains. A controller must not forget its votes.
    const char* lose_copy(machine& on, io::duration time) {
        if (!may_lose_copy_ || !on.is_serving()) return "spared";
        if (on.config().is_voter() || world_.chance(40)) return damage_segment(on, time);
        may_lose_copy_ = false;
        if (world_.chance(50)) {
            replace_disk(on, {}, time);
            return "with a new disk";
        }
        world_.after(time, [this, &on, files = on.back_up()] { replace_disk(on, files, 1s); });
        return "restored from a backup after running";
    }

    void replace_disk(machine& on, const machine::backup& files, io::duration time) {
        referee_.note_lost_copy(on.host().number);
        on.replace_disk(files, time);
    }

    // Of the partition that has no consumer, which would stop at a damaged batch.
    const char* damage_segment(machine& on, io::duration time) {
        auto files = on.disk().paths();
        std::erase_if(files, [&on](const std::string& path) {
            return !path.starts_with("t-1/") || !path.ends_with(".log") ||
                   on.disk().size_of(path) == 0;
        });
        if (files.size() < 3) return "spared";
        may_lose_copy_ = false;
        const auto& path = files[1 + world_.random().below(files.size() - 2)];
        if (world_.chance(50)) {
            referee_.allow_damage("t-1", on.host().number);
            on.disk().rot(path, on.disk().size_of(path) - 1);
            return "with a damaged batch";
        }
        referee_.note_lost_copy(on.host().number);
        on.kill(time);
        (void)on.disk().remove(path);
        return "killed, and without a segment";
    }

    void inject() {
        const int node = any_node();
        const auto time = world_.between(1ms, world_.chance(70) ? 3s : 15s);
        const auto what = apply_fault(host(node), time);
        world_.say(fmt::format("n{}: {} for {:.3f} s", node, what,
                               std::chrono::duration<double>(time).count()));
    }

    const char* apply_fault(machine& on, io::duration time) {
        const int node = on.host().number;
        switch (world_.random().below(17)) {
            case 0:
            case 1:
                on.kill(time);
                return "killed";
            case 2:
                on.stop(time);
                return "stopped";
            case 3:
                on.pause(time);
                return "paused";
            case 4:
                // Without syncs, records survive only while fewer than min ISR replicas lose them.
                if (!is_durable_ && std::exchange(has_lost_power_, true)) return "spared";
                on.lose_power(time);
                return "without power";
            case 5:
                if (!is_durable_) return "spared";
                for (auto& each : machines())
                    each.lose_power(world_.between(1ms, time));
                return "and all others without power";
            case 6:
                isolate(node, time);
                return "cut off";
            case 7:
                wire_.cut(node, any_node(), time);
                return "not heard by one node";
            case 8:
                wire_.reset(node, 60);
                return "connections reset";
            case 9:
                on.host().disk_time = world_.between(20ms, 1500ms);
                world_.after(time, [&on] { on.host().disk_time = 1ms; });
                return "slow disk";
            case 10:
                return fill_disk(on, time);
            case 11:
                on.host().clock_error_ms =
                    io::to_ms(io::time_point(world_.between(0s, 120s))) - 60'000;
                return "clock jumps";
            case 12:
                return hang_disk(on, time);
            case 13:
                return fail_disk(on, time);
            case 14:
            case 15:
                return lose_copy(on, time);
            default:
                return strike_leaders(time);
        }
    }

    void isolate(int node, io::duration time) {
        const auto directions = 1 + world_.random().below(3);
        for (int other = world_.chance(50) ? 1 : 0; other <= layout_.nodes; ++other) {
            if (other == node) continue;
            if ((directions & 1) != 0) wire_.cut(node, other, time);
            if ((directions & 2) != 0) wire_.cut(other, node, time);
        }
    }

    const char* strike_leaders(io::duration time) {
        for (auto& each : machines()) {
            if (each.engine() && each.engine()->member().quorum().is_leader()) each.kill(time);
        }
        return "spared; the controller is killed";
    }

    bool is_durable_;
    int replicas_;  // of a new partition
    int min_isr_;
    bool changes_features_;
    bool may_lose_copy_;
    bool has_lost_power_ = false;
};

}  // namespace

void run_scenario(std::uint64_t seed, bool tells_story, std::uint64_t& trace) {
    scenario(seed, tells_story).run(trace);
}

}  // namespace weir::sim
