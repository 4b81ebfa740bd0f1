#include "connectors/postgres/source/commit_wait.hpp"

#include <algorithm>
#include <thread>

namespace weir::connectors::postgres {
namespace {

// A commit waits for a synchronous standby, which may be this source. So a wait in vain is not
// repeated soon, and each further one doubles the pause.
constexpr std::chrono::milliseconds visibility_wait_max{200};
constexpr std::chrono::seconds wait_pause{10};
constexpr int doublings_max = 6;

// The stream's transaction ids lack their epoch.
constexpr auto visibility_query = R"( AS result,
  $1::int8 = 0 OR txid_visible_in_snapshot(txid_snapshot_xmax(s) - 2147483648
    + (($1::int8 - txid_snapshot_xmax(s) + 2147483648) & 4294967295), s) AS is_visible,
  txid_snapshot_xmin(s) & 4294967295 AS oldest_open,
  (extract(epoch FROM clock_timestamp() - statement_timestamp()) * 1e6)::int8 AS took_us
FROM txid_current_snapshot() s)";

}  // namespace

database_result<named_row> commit_wait::query(sql_session& on, std::uint32_t transaction,
                                              std::string_view expression,
                                              const std::string& parameter) {
    using clock = std::chrono::steady_clock;
    const auto sql = "SELECT " + std::string(expression) + visibility_query;
    const auto began = clock::now();
    for (;; std::this_thread::sleep_for(std::chrono::microseconds(200))) {
        auto found = on.query_prepared(sql, {std::to_string(transaction), parameter});
        if (!found) return std::unexpected(found.error());
        const bool is_visible = found->front().is_true("is_visible");
        if (began >= waits_from_) {
            if (is_visible)
                vain_waits_ = 0;
            else if (clock::now() - began > visibility_wait_max)
                waits_from_ =
                    clock::now() + wait_pause * (1 << std::min(vain_waits_++, doublings_max));
        }
        if (is_visible || began < waits_from_) return std::move(found->front());
    }
}

}  // namespace weir::connectors::postgres
