#include "broker/server/quorum_member.hpp"

#include "base/log.hpp"
#include "broker/raft/metadata_files.hpp"
#include "broker/server/service_options.hpp"

namespace weir::broker::server {
namespace {

// The users of `kafka-storage.sh format --add-scram`. Only a new cluster stores them.
void read_formatted_users(io::disk& disk, controller::controller_options& into) {
    const std::string file = "bootstrap.checkpoint";
    if (!disk.exists(file).value_or(false)) return;
    const auto read = raft::read_snapshot_file(disk, file, [&into](base::bytes_view value) {
        const auto record = controller::decode_metadata_record(value);
        const auto* user =
            record ? std::get_if<protocol::user_scram_credential_record>(&*record) : nullptr;
        if (user != nullptr) into.bootstrap_credentials.push_back(*user);
        return std::expected<void, std::string>();
    });
    if (!read) base::log_warn("cannot read the users in {}: {}", file, read.error());
}

}  // namespace

std::expected<std::unique_ptr<quorum_member>, std::string> quorum_member::open(
    const node_dialers& dialers, io::disk& disk, const config::broker_config& config,
    const identity& self, offset recovery_point, base::prng& random) {
    auto log = raft::metadata_log::open(disk, dialers.controllers.home, recovery_point);
    if (!log && config.has_other_voters()) {
        return std::unexpected(fmt::format(
            "{}; if the other controllers are running, move {}/{} away, and this node fetches it "
            "again",
            log.error(), disk.root(), raft::metadata_directory));
    }
    if (!log) return std::unexpected(log.error());
    if (auto problem = raft::check_voters(**log, quorum_options(config, self))) {
        return std::unexpected(fmt::format("{}: {}", disk.root(), *problem));
    }
    auto settings = controller_options(config, self);
    read_formatted_users(disk, settings.rules);
    return std::unique_ptr<quorum_member>(
        new quorum_member(dialers, std::move(*log), config, self, std::move(settings), random));
}

quorum_member::quorum_member(const node_dialers& dialers, std::unique_ptr<raft::metadata_log> log,
                             const config::broker_config& config, const identity& self,
                             controller::controller_settings settings, base::prng& random)
    : log_(std::move(log)),
      quorum_(dialers.controllers.home, *log_, quorum_options(config, self), random.next()),
      client_(quorum_, dialers.controllers),
      loader_(quorum_, config.cluster.snapshot_bytes),
      controller_(config.is_voter()
                      ? std::make_unique<controller::controller>(quorum_, loader_, dialers.brokers,
                                                                 std::move(settings), random.next())
                      : nullptr),
      gateway_(quorum_, loader_, controller_.get(), dialers.controllers),
      tasks_(dialers.controllers.home) {
    client_.start();
    loader_.start();
    if (controller_) controller_->start();
    gateway_.start();
}

void quorum_member::announce(controller::node_profile profile) {
    tasks_.spawn(register_voter(std::move(profile)));
}

io::task<void> quorum_member::register_voter(controller::node_profile profile) {
    while (!gateway_.is_closed()) {
        if (co_await controller::register_controller(gateway_, profile)) break;
    }
}

std::string quorum_member::problem() const {
    if (log_->is_offline()) return {};
    if (!client_.duplicate_id().empty()) return client_.duplicate_id();
    const auto details = client_.problems();
    if (quorum_.leader() != no_node) {
        const bool is_stuck = !loader_.is_caught_up() && !details.empty();
        return is_stuck ? "the metadata has not been fetched; " + details : std::string();
    }
    return fmt::format("the metadata quorum has no leader; it needs {} of its {} voters{}{}",
                       quorum_.settings().voters.size() / 2 + 1, quorum_.settings().voters.size(),
                       details.empty() ? "" : "; ", details);
}

io::task<void> quorum_member::stop() {
    gateway_.close();
    if (controller_) co_await controller_->stop();
    co_await gateway_.stop();
    co_await tasks_.join();
    co_await client_.stop();
    co_await loader_.stop();
    quorum_.stop();
    co_await log_->stop();
}

}  // namespace weir::broker::server
