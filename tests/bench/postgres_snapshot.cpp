// How fast rows come out of a snapshot: readers, queue and parser, without events. Arguments: a
// DSN, a table (schema.table; schema.* for all of a schema), the number of readers; prints rows/s
// and this process's CPU time a row, and the parser's alone on rows like those of pgbench_accounts.
#include <sys/resource.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "connectors/postgres/source/snapshot/copy_text.hpp"
#include "connectors/postgres/source/snapshot/snapshot.hpp"

namespace {

using namespace weir::connectors::postgres;
using clock_type = std::chrono::steady_clock;

double seconds_since(clock_type::time_point began) {
    return std::chrono::duration<double>(clock_type::now() - began).count();
}

double cpu_seconds() {
    rusage used = {};
    getrusage(RUSAGE_SELF, &used);
    const auto of = [](const timeval& time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) * 1e-6;
    };
    return of(used.ru_utime) + of(used.ru_stime);
}

int fail(const std::string& why) {
    std::fprintf(stderr, "%s\n", why.c_str());
    return 1;
}

void measure_parser() {
    constexpr int rows = 1000;
    constexpr int rounds = 1000;
    std::string block;
    for (int row = 0; row < rows; ++row)
        block += std::to_string(400'000 + row) + "\t4\t0\t" + std::string(84, ' ') + "\n";
    std::vector<cell> cells(4);
    std::size_t bytes = 0;
    const auto began = clock_type::now();
    for (int round = 0; round < rounds; ++round) {
        char* at = block.data();
        const char* end = at + block.size();
        while (at != end) {
            const auto size = parse_copy_row(at, end, cells);
            bytes += cells[3].data.size();
            at += size;
        }
    }
    std::printf("parser: %.1f ns a row (%zu bytes)\n", seconds_since(began) * 1e9 / rows / rounds,
                bytes / rows / rounds);
}

int measure_snapshot(const std::string& dsn, const std::string& table, std::size_t threads) {
    snapshot_options options;
    options.server.dsn = dsn;
    options.threads = threads;
    auto session = sql_session::open(options.server);
    if (!session) return fail(session.error().text);
    const auto found = read_tables(**session, [&](std::string_view schema, std::string_view name) {
        const auto its_schema = std::string(schema) + ".";
        return table == its_schema + std::string(name) || table == its_schema + "*";
    });
    if (!found) return fail(found.error().text);
    const auto exported = (*session)->query_row(
        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_export_snapshot() AS name");
    if (!exported) return fail(exported.error().text);
    options.exported = exported->text("name");
    plan_options planning;
    planning.server_version = (*session)->server_version();
    const auto cpu_before = cpu_seconds();
    const auto began = clock_type::now();
    snapshot from({}, options, plan_snapshot(*found, planning));
    snapshot_row row;
    std::size_t rows = 0;
    std::size_t bytes = 0;
    auto step = snapshot_step::nothing_yet;
    while ((step = from.next(std::chrono::seconds(10), row)) == snapshot_step::row) {
        ++rows;
        for (const auto& each : row.change.after)
            bytes += each.data.size();
    }
    if (step != snapshot_step::ended) return fail("no end: " + from.error().text);
    const auto took = seconds_since(began);
    std::printf(
        "snapshot, %zu readers: %zu rows (%zu bytes) in %.3f s: %.0f rows/s, %.2f CPU us a "
        "row\n",
        threads, rows, bytes, took, static_cast<double>(rows) / took,
        (cpu_seconds() - cpu_before) * 1e6 / static_cast<double>(std::max<std::size_t>(rows, 1)));
    return 0;
}

}  // namespace

int main(int count, char** arguments) {
    measure_parser();
    if (count < 3) return 0;
    const auto threads = count > 3 ? std::strtoul(arguments[3], nullptr, 10) : 1;
    return measure_snapshot(arguments[1], arguments[2], threads);
}
