#include "connectors/postgres/source/source_state.hpp"

namespace weir::connectors::postgres {

source_state::source_state(const sdk::host& given_host, source_settings given_settings,
                           stored_position given_position)
    : host(given_host),
      settings(std::move(given_settings)),
      stored(std::move(given_position)),
      columns(settings.events.columns, stored.columns),
      distinct_keys(settings.distinct_keys.value_or(!stored.log || stored.log->distinct_keys)),
      metrics(host, settings.events.prefix),
      watch(host, settings),
      given(stored.log) {
    settings.events.has_debezium_defaults =
        stored.log ? stored.log->has_debezium_defaults : !stored.earlier.has_own_defaults;
    // While the server is away from the start, that is how far behind we are.
    if (given) metrics.counts().last_commit_us = given->transaction != 0 ? given->committed_us : 0;
}

void source_state::request_stop() {
    stop.request_stop();
    watch.request_stop();
    stop_woken_.notify_all();
}

void source_state::wait(std::chrono::milliseconds timeout) {
    std::unique_lock lock(stop_mutex_);
    stop_woken_.wait_for(lock, stop.get_token(), timeout, [] { return false; });
}

survey_history source_state::history() {
    return {.known = stored.tables ? &*stored.tables : nullptr,
            .columns = &columns,
            .has_position = given.has_value()};
}

backfill_state source_state::current_queue() const {
    const auto* reads = backfilling();
    return reads != nullptr ? reads->state() : backfill_state();
}

}  // namespace weir::connectors::postgres
