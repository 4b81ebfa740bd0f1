// weir run: runs a pipeline in one process: the embedded broker (unless there is a [kafka] table),
// the worker and the HTTP server.
#include <fmt/format.h>
#include <unistd.h>

#include "base/log.hpp"
#include "base/log_hiding.hpp"
#include "base/memory.hpp"
#include "broker/io/posix_disk.hpp"
#include "broker/server/data_directory.hpp"
#include "broker/server/known_formats.hpp"
#include "broker/server/node_security.hpp"
#include "cli/client/loading.hpp"
#include "cli/fetch_url.hpp"
#include "cli/pipeline/run.hpp"
#include "cli/pipeline/service.hpp"
#include "cli/pipeline/worker_setup.hpp"
#include "cli/process.hpp"
#include "cli/run_signals.hpp"
#include "config/broker_file.hpp"
#include "connect/stores/component_store.hpp"
#include "connect/stores/identity_store.hpp"

namespace weir::cli {
namespace {

constexpr const char* directory_option = "node.data_dir";

// With [kafka] no broker of ours does that. Null with [broker].
std::expected<std::unique_ptr<broker::server::directory_lock>, std::string> lock_directory(
    const connect::pipeline::pipeline& of, const std::string& program) {
    if (of.broker) return nullptr;
    auto disk = broker::io::open_posix_disk(of.data_dir);
    if (!disk) return std::unexpected(disk.error().message);
    auto locked = broker::server::directory_lock::take(
        of.data_dir, {.name = program, .option = directory_option});
    if (!locked) return std::unexpected(locked.error());
    if (auto known = broker::server::check_formats(**disk); !known) {
        return std::unexpected(known.error());
    }
    return std::make_unique<broker::server::directory_lock>(std::move(*locked));
}

// Null with [kafka].
std::expected<std::unique_ptr<broker::node>, std::string> start_broker(
    const connect::pipeline::pipeline& of, const std::string& program) {
    if (!of.broker) {
        base::log_info("using the Kafka cluster at {}", of.bootstrap);
        return nullptr;
    }
    auto written = *of.broker;
    auto config = weir::config::make_broker_config(written);
    if (!config.cluster.is_broker) {
        return std::unexpected("a pipeline needs a broker; start this controller with weir broker");
    }
    const auto http = weir::config::parse_listeners("HTTP://" + of.http);
    const auto pages = http && !of.http.empty() ? std::optional(http->front()) : std::nullopt;
    auto node = broker::node::start(std::move(config), {.on_ready = {},
                                                        .program = program,
                                                        .directory_option = directory_option,
                                                        .is_cancelled = is_stop_pending,
                                                        .startup_pages = pages,
                                                        .has_own_clients = true,
                                                        .fetch_url_trusting = fetch_url});
    if (node) base::log_info("the broker is ready: clients connect to port {}", (*node)->port());
    return node;
}

// Refuses the files of a later release.
std::expected<void, std::string> check_worker_files(const std::filesystem::path& directory) {
    if (const auto known = connect::stores::component_store::open(directory); !known)
        return std::unexpected(known.error());
    if (const auto known = connect::stores::read_identity(directory); !known)
        return std::unexpected(known.error());
    return {};
}

void serve(pipeline_service& pipeline, run_signals& signals) {
    while (signals.wait_for_reload("; send it again to exit immediately")) {
        base::log_info("reload: reading the pipeline again");
        pipeline.reload();
    }
    end_at_next_signal();
}

int run(const std::string& path, const sigset_t& blocked) {
    run_signals signals(blocked);
    pipeline_loader loader(path);
    auto read = loader.load(false);
    if (auto written = read.result.broker; written && read.errors.empty()) {
        read.errors = broker::server::security_errors(weir::config::make_broker_config(*written));
        for (auto& each : read.errors)
            each.key = weir::config::written_name(each.key);
    }
    check_http_certificate(read);
    for (const auto& each : read.warnings)
        fmt::print(stderr, "warning: {}\n", each.text());
    for (const auto& each : read.errors)
        fmt::print(stderr, "error: {}\n", each.text());
    if (!read.errors.empty()) return exit_usage;
    configure_logging(read.result.log_level, read.result.log_json);
    base::hide_in_log(weir::config::hidden_texts(read.secrets));
    for (const auto& each : loader.connectors().broken())
        base::log_warn("{}: {}", each.file, each.reason);

    const auto program = "weir run " + path;
    const auto lock = lock_directory(read.result, program);
    if (!lock) {
        base::log_error("{}", lock.error());
        return exit_failed;
    }
    // Before the broker changes anything.
    if (auto known = check_worker_files(worker_directory(read.result)); !known) {
        base::log_error("{}", known.error());
        return exit_failed;
    }
    if (*lock) (*lock)->sign();
    auto node = start_broker(read.result, program);
    if (!node && is_stop_pending()) return exit_ok;
    if (!node) {
        base::log_error("{}", node.error());
        return exit_failed;
    }
    pipeline_service pipeline(node->get(), loader);
    if (const auto started = pipeline.start(std::move(read)); !started) {
        base::log_error("{}", started.error());
        return exit_failed;
    }
    base::log_info("ready: {} runs", path);
    serve(pipeline, signals);
    pipeline.stop();
    const bool has_abandoned = pipeline.has_abandoned();
    if (!has_abandoned) base::log_info("all components have stopped");
    if (*node) (*node)->stop();
    if (has_abandoned) {
        base::log_warn("exiting without waiting for connectors that did not stop");
        // Whatever is taken down on the way out may be what their threads use, or wait for them.
        ::_exit(exit_ok);
    }
    return exit_ok;
}

}  // namespace

int run_pipeline(const arguments& given) {
    const bool wrong = given.size() > 1 || (given.size() == 1 && given[0].starts_with("-"));
    const auto path = given.empty() ? default_pipeline() : given[0];
    if (wrong || path.empty()) {
        fmt::print(stderr,
                   "usage: weir run [FILE.toml|DIR]\n"
                   "without a file: weir.toml of this directory\n");
        return exit_usage;
    }
    base::keep_memory_small();
    log_fatal_exceptions();
    raise_descriptor_limit();
    enlarge_futex_table();
    return run(path, block_signals());
}

}  // namespace weir::cli
