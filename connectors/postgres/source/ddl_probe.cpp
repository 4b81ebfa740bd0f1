#include "connectors/postgres/source/ddl_probe.hpp"

#include <algorithm>
#include <thread>

namespace weir::connectors::postgres {
namespace {

// Transaction ids wrap around, so only a recent one can be compared.
constexpr std::chrono::seconds comparable_for{1};
// With thousands of tables, batches wait so that the probes take a tenth of the server's time.
constexpr int rest_factor = 10;
constexpr std::chrono::microseconds rest_max{500'000};

}  // namespace

bool ddl_probe::finds_change(sql_session& on, const definition_stamp& surveyed,
                             std::uint32_t transaction) {
    // One probe covers a backlog.
    const bool is_covered = transaction != 0 && clock::now() < probed_at_ + comparable_for &&
                            static_cast<std::int32_t>(transaction - oldest_open_) < 0;
    if (is_covered) return false;
    if (server_time_)
        std::this_thread::sleep_until(probed_at_ + std::min(*server_time_ * rest_factor, rest_max));
    const auto found = commit_.query(on, transaction, surveyed.expression(), surveyed.relations);
    if (!found || found->text("result") != surveyed.value) {
        probed_at_ = {};
        server_time_.reset();
        return true;
    }
    probed_at_ = clock::now();
    oldest_open_ = found->number<std::uint32_t>("oldest_open");
    const std::chrono::microseconds took(found->number<std::int64_t>("took_us"));
    server_time_ = std::min(server_time_.value_or(took), took);
    return false;
}

}  // namespace weir::connectors::postgres
