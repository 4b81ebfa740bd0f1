// The durable store alone, on a temporary file. Its records are discarded.
#include <benchmark/benchmark.h>

#include "base/prng.hpp"
#include "connect/worker/state/durable_store.hpp"
#include "connect/worker/state/format.hpp"

namespace weir::connect::state {
namespace {

struct empty_topic final : changelog_reader {
    store_result<changelog_range> range() override { return {}; }
    store_result<void> read(changelog_range, const visitor&) override { return {}; }
};

// Arguments: the number of keys, and whether each update follows a short scan instead of a get.
void state_update(benchmark::State& state) {
    empty_topic topic;
    const auto store =
        durable_store::open({.group = "g", .send = [](auto, auto) { return true; }}, topic).value();
    base::prng random(1);
    std::string key;
    std::string value;
    std::uint64_t count = 0;
    for ([[maybe_unused]] auto each : state) {
        key.assign(12, 'k');
        append_field(key, random.below(static_cast<std::uint64_t>(state.range(0))), 8);
        value.assign(24, 'v');
        append_field(value, ++count, 8);
        if (state.range(1) == 0) {
            store->get(key);
        } else if (store->seek(key)) {
            store->next();
        }
        store->put(key, value);
        if (count % 250'000 == 0 && store->send_changes()) store->on_committed();
    }
    if (store->has_failed()) state.SkipWithError("the store has failed");
}
BENCHMARK(state_update)->ArgsProduct({{100'000, 1'000'000}, {0, 1}})->Iterations(1'000'000);

}  // namespace
}  // namespace weir::connect::state
