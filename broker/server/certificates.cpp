#include "broker/server/certificates.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "base/tls/session.hpp"
#include "config/listener_values.hpp"
#include "config/own_login.hpp"
#include "config/security_config.hpp"

namespace weir::broker::server {
namespace {

namespace tls = base::tls;

constexpr auto file_check_interval = std::chrono::seconds(1);

std::string owner_of(const certificates::entry& watched) {
    const bool is_jwks = watched.use == certificates::side::jwks_client;
    return fmt::format("{}listener {}", is_jwks ? "the JWKS of " : "", watched.listener);
}

void log_reload(certificates::entry& watched, const std::expected<bool, std::string>& has_changed) {
    const bool is_client = watched.use == certificates::side::client;
    const auto owner = (is_client ? "the client of " : "") + owner_of(watched);
    if (!has_changed) {
        base::log_warn("{} keeps its previous certificates: {}", owner, has_changed.error());
    } else if (*has_changed) {
        base::log_info("{} has reloaded its certificates", owner);
        watched.next_warning_ms = 0;
    }
}

std::string check_replacement(const tls::certificate_info& current,
                              const tls::certificate_info& next, const config::settings& written) {
    if (const auto now_ms = base::wall_ms();
        current.is_valid_at(now_ms) && !next.is_valid_at(now_ms))
        return "the certificate " + next.validity_text(now_ms);
    const auto is_allowed = [&written](std::string_view option) {
        const auto* found = written.find(option);
        return found != nullptr && config::to_boolean(found->value);
    };
    // As in Kafka: ACLs may name the subject, and clients may connect by any of the names.
    if (next.subject != current.subject && !is_allowed("ssl.allow.dn.changes")) {
        return fmt::format("the subject would change from {} to {}; ssl.allow.dn.changes allows it",
                           current.subject, next.subject);
    }
    for (const auto& name : current.names) {
        if (std::ranges::count(next.names, name) > 0 || is_allowed("ssl.allow.san.changes"))
            continue;
        return fmt::format("the certificate lacks the name {}; ssl.allow.san.changes allows it",
                           name);
    }
    return {};
}

}  // namespace

void certificates::insert(entry added) {
    // The watcher holds an index, so unused entries are overwritten instead of erased.
    const auto unused =
        std::ranges::find_if(entries_, [](const entry& each) { return each.context.expired(); });
    auto& slot = unused == entries_.end() ? entries_.emplace_back() : *unused;
    slot = std::move(added);
    if (!watcher_) return;
    review(slot, *slot.context.lock());
    start_watching();
}

void certificates::add(const std::string& listener, const std::shared_ptr<tls::context>& context) {
    if (!context) return;
    insert({.listener = listener,
            .context = context,
            .use = context->is_server() ? side::server : side::client});
    const auto client = find(listener, side::client);
    const auto server = find(listener, side::server);
    if (!client || !server) return;
    client->keep_self_trust();
    server->keep_self_trust();
}

void certificates::add_for_jwks(const std::string& listener,
                                const std::shared_ptr<tls::context>& context) {
    if (context) insert({.listener = listener, .context = context, .use = side::jwks_client});
}

void certificates::start(io::shard& home, const config::broker_config& startup) {
    advertised_ = startup.advertised;
    has_peers_ = startup.has_other_voters();
    watcher_ = std::make_unique<watcher>(home);
    for (auto& each : entries_) {
        if (const auto context = each.context.lock()) review(each, *context);
    }
    if (!entries_.empty()) start_watching();
}

void certificates::start_watching() {
    if (watcher_->tasks.size() == 0) watcher_->tasks.spawn(watch());
}

io::task<void> certificates::stop() {
    watcher_->is_stopping = true;
    watcher_->stopping.notify_all();
    return watcher_->tasks.join();
}

io::task<void> certificates::watch() {
    auto& home = watcher_->home;
    io::blocking_thread reader("certificates");
    while (!watcher_->is_stopping) {
        co_await watcher_->stopping.wait_until(home.now() + file_check_interval);
        for (std::size_t index = 0; index < entries_.size() && !watcher_->is_stopping; ++index) {
            const auto context = entries_[index].context.lock();
            if (!context) continue;
            std::expected<bool, std::string> has_changed;
            auto reload = [&] { has_changed = context->reload_if_changed(); };
            co_await io::run_blocking(home, reader, reload);
            if (entries_[index].context.lock() != context) continue;
            log_reload(entries_[index], has_changed);
            review(entries_[index], *context);
        }
    }
}

std::string_view certificates::advertised_host(std::string_view listener) const {
    for (const auto& each : advertised_) {
        if (each.name == listener) return each.host;
    }
    return {};
}

void certificates::review(entry& watched, const tls::context& context) {
    const auto now_ms = base::wall_ms();
    if (now_ms < watched.next_warning_ms || !is_reported(watched)) return;
    const auto own = context.certificate();
    const auto host = advertised_host(watched.listener);
    const bool is_first = watched.next_warning_ms == 0;
    if (is_first && own.expires_ms != 0 && !host.empty() && !context.covers(host)) {
        base::log_warn("listener {} advertises {}, but its certificate is for {}", watched.listener,
                       host, own.names_text());
    }
    const auto found = tls::notices_of(context.validity_at(now_ms), owner_of(watched), now_ms);
    for (const auto& line : found.lines)
        base::log_warn("{}", line);
    watched.next_warning_ms = found.next_ms;
}

std::shared_ptr<tls::context> certificates::find(std::string_view listener, side use) const {
    std::shared_ptr<tls::context> latest;
    for (const auto& each : entries_) {
        const auto context = each.context.lock();
        if (context && each.listener == listener && each.use == use) latest = context;
    }
    return latest;
}

bool certificates::is_reported(const entry& watched) const {
    // The client is added first, and always uses the trust store.
    auto context =
        find(watched.listener, watched.use == side::jwks_client ? watched.use : side::client);
    if (!context) context = find(watched.listener, side::server);
    return context && context == watched.context.lock();
}

std::string certificates::trouble_of(const std::string& listener, std::int64_t now_ms) const {
    if (const auto server = find(listener, side::server)) {
        auto found = server->validity_at(now_ms);
        if (found.own_failure.empty() && server->client_auth() == tls::client_auth::required)
            found.own_failure = found.trust_failure;
        if (!found.own_failure.empty())
            return fmt::format("listener {} lets no new client in: {}", listener,
                               found.own_failure);
    }
    const auto client = has_peers_ ? find(listener, side::client) : nullptr;
    if (!client) return {};
    auto found = client->validity_at(now_ms);
    if (found.trust_failure.empty() && client->client_auth() != tls::client_auth::none)
        found.trust_failure = found.own_failure;
    if (found.trust_failure.empty()) return {};
    return fmt::format("this node cannot connect to listener {} of other nodes: {}", listener,
                       found.trust_failure);
}

std::string certificates::trouble() const {
    std::string text;
    for (const auto& each : entries_) {
        if (each.use == side::jwks_client || !is_reported(each)) continue;
        const auto line = trouble_of(each.listener, base::wall_ms());
        if (!line.empty()) text += line + "; replacing its file needs no restart\n";
    }
    return text;
}

std::vector<std::string> certificates::notices() const {
    std::vector<std::string> lines;
    const auto now_ms = base::wall_ms();
    for (const auto& each : entries_) {
        const auto context = each.context.lock();
        if (!context || !is_reported(each)) continue;
        const auto found = tls::notices_of(context->validity_at(now_ms), owner_of(each), now_ms);
        lines.insert(lines.end(), found.lines.begin(), found.lines.end());
    }
    return lines;
}

std::vector<base::metric_sample> certificates::own_expiry() const {
    std::vector<base::metric_sample> samples;
    for (const auto& each : entries_) {
        const auto context = each.context.lock();
        if (!context || !is_reported(each)) continue;
        const auto expires_ms = context->certificate().expires_ms;
        if (expires_ms == 0) continue;
        samples.push_back({.labels = {{"listener", each.listener}},
                           .value = static_cast<double>(expires_ms) / 1000});
    }
    return samples;
}

std::vector<base::metric_sample> certificates::chain_expiry() const {
    std::vector<base::metric_sample> samples;
    for (const auto& each : entries_) {
        const auto context = each.context.lock();
        if (!context || !is_reported(each)) continue;
        const auto found = tls::expiry_samples(
            context->validity_at(base::wall_ms()),
            {{"listener", each.listener}, {"use", each.use == side::jwks_client ? "jwks" : "tls"}});
        samples.insert(samples.end(), found.begin(), found.end());
    }
    return samples;
}

std::string certificates::check_listener(const config::listener_config& wanted,
                                         const config::broker_config& next) const {
    const auto server = find(wanted.name, side::server);
    const auto client = find(wanted.name, side::client);
    if (!server && !client) return {};
    const auto made =
        server ? tls::context::for_server(wanted.tls) : tls::context::for_client(wanted.tls);
    if (!made) return made.error();
    const auto current = (server ? server : client)->certificate();
    auto reason = check_replacement(current, (*made)->certificate(), next.written);
    if (!reason.empty() || !server || !client || next.is_alone()) return reason;
    // The other nodes are assumed to have the settings that this node has now.
    std::string host(advertised_host(wanted.name));
    // The controller listener is not among the advertised ones.
    if (host.empty() && !current.names.empty()) host = current.names.front();
    const auto next_client = tls::context::for_client(config::client_tls(next, wanted));
    if (!next_client) return next_client.error();
    if (tls::try_handshake(*client, *server, host)) return {};
    auto failed = tls::try_handshake(*client, **made, host);
    if (!failed) failed = tls::try_handshake(**next_client, *server, host);
    if (!failed) failed = tls::try_handshake(**next_client, **made, host);
    if (!failed) return {};
    return "the nodes could no longer connect to each other: in a trial, one " + failed->message;
}

std::optional<std::string> certificates::check(const config::broker_config& next,
                                               const config::dynamic_change& change) const {
    if (!next.security) return std::nullopt;
    for (const auto& each : next.security->listeners) {
        const auto prefix = config::listener_prefix(each.name);
        const bool is_changed = std::ranges::any_of(change.names, [&](const std::string& name) {
            return name.starts_with(prefix) || name.starts_with("ssl.");
        });
        if (!is_changed || !config::has_tls(each.protocol)) continue;
        const auto reason = check_listener(each, next);
        if (!reason.empty()) return fmt::format("listener {}: {}", each.name, reason);
    }
    return std::nullopt;
}

void certificates::remove(std::string_view listener) {
    for (auto& each : entries_) {
        if (each.listener == listener && each.use != side::client) each.context.reset();
    }
}

void certificates::apply(const config::broker_config& next) {
    advertised_ = next.advertised;
    for (auto& each : entries_) {
        const auto context = each.context.lock();
        const auto* wanted = next.security ? next.security->find(each.listener) : nullptr;
        if (!context || each.use == side::jwks_client) continue;
        if (wanted == nullptr || !config::has_tls(wanted->protocol)) continue;
        const auto options = context->is_server() ? wanted->tls : config::client_tls(next, *wanted);
        log_reload(each, context->replace(options));
        review(each, *context);
    }
}

}  // namespace weir::broker::server
