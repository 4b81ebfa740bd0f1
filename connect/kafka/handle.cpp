#include "connect/kafka/handle.hpp"

#include <librdkafka/rdkafka.h>
#include <sys/prctl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <thread>

#include "base/time/attempts.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/builtin/relay.hpp"
#include "connect/limits/admission.hpp"

namespace weir::connect::kafka {
namespace {

using metadata_deleter = destroyer<rd_kafka_metadata_destroy>;
using metadata_owner = std::unique_ptr<const rd_kafka_metadata_t, metadata_deleter>;

using error_text = std::array<char, 512>;

using conf_owner = std::unique_ptr<rd_kafka_conf_t, destroyer<rd_kafka_conf_destroy>>;
using topic_owner = std::unique_ptr<rd_kafka_topic_t, destroyer<rd_kafka_topic_destroy>>;
// Kafka's clients give ten seconds to setting up a connection. A name may have two addresses, of
// which one hangs: each has its part. The user's settings come later and win.
void set_patience(rd_kafka_conf_t* conf) {
    constexpr std::int64_t setup_ms = 10'000;
    const auto share = std::to_string(base::attempt_share_ms(setup_ms, 2));
    for (const auto* name :
         {"socket.connection.setup.timeout.ms", "api.version.request.timeout.ms"}) {
        (void)rd_kafka_conf_set(conf, name, share.c_str(), nullptr, 0);
    }
}

// The main thread of librdkafka 2.0 rounds its waits down to milliseconds and spins for the rest,
// before each of its timers. With slack, the kernel wakes it when the timer is due.
rd_kafka_resp_err_t on_thread_start(rd_kafka_t*, rd_kafka_thread_type_t type, const char*, void*) {
    constexpr unsigned long slack_ns = 5'000'000;
    if (type == RD_KAFKA_THREAD_MAIN) (void)::prctl(PR_SET_TIMERSLACK, slack_ns);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t on_consumer_created(rd_kafka_t* client, const rd_kafka_conf_t*, void*, char*,
                                        std::size_t) {
    return rd_kafka_interceptor_add_on_thread_start(client, "weir", on_thread_start, nullptr);
}

// Levels are those of syslog: 3 is an error, 4 a warning, 7 for debugging.
log_level level_of(int syslog_level) {
    if (syslog_level <= 3) return log_level::error;
    if (syslog_level == 4) return log_level::warn;
    if (syslog_level == 7) return log_level::debug;
    return log_level::info;
}

topic_info info_of(const rd_kafka_metadata_topic_t& topic) {
    topic_info out{
        .name = topic.topic, .error_code = static_cast<std::int16_t>(topic.err), .partitions = {}};
    for (int index = 0; index < topic.partition_cnt; ++index)
        out.partitions.push_back(topic.partitions[index].id);
    return out;
}

client_result<metadata_owner> ask(rd_kafka_t* client, rd_kafka_topic_t* topic,
                                  milliseconds timeout) {
    const rd_kafka_metadata_t* answer = nullptr;
    const auto error = rd_kafka_metadata(client, topic == nullptr ? 1 : 0, topic, &answer,
                                         static_cast<int>(timeout.count()));
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    return metadata_owner(answer);
}

// rd_kafka_new() aborts the process if it cannot start the threads of the coordinators. It starts
// up to four threads, and one for each bootstrap server; each has a pipe and a socket.
client_result<limits::ticket> admit_client(const setting_list& settings) {
    constexpr milliseconds retry_pause{5};
    constexpr std::int64_t wait_ms_max = 2000;
    static limits::admission clients;
    const auto threads = 5 + std::ranges::count(value_of(settings, "bootstrap.servers"), ',');
    const limits::demand wanted{.threads = threads, .descriptors = 3 * threads};
    for (const auto until_ms = base::steady_ms() + wait_ms_max;;) {
        const auto now_ms = base::steady_ms();
        auto admitted = clients.admit(wanted, limits::priority::running, now_ms);
        if (admitted) return std::move(*admitted);
        if (!admitted.error().is_brief || now_ms >= until_ms)
            return std::unexpected(client_error{.text = std::move(admitted.error().reason)});
        std::this_thread::sleep_for(retry_pause);
    }
}

}  // namespace

client_error error_of(int number, std::string text) {
    const auto code = static_cast<rd_kafka_resp_err_t>(number);
    client_error error{.text = text.empty() ? rd_kafka_err2str(code) : std::move(text)};
    error.fenced = code == RD_KAFKA_RESP_ERR__FENCED || code == RD_KAFKA_RESP_ERR_PRODUCER_FENCED ||
                   code == RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH;
    switch (code) {
        case RD_KAFKA_RESP_ERR__TIMED_OUT:
            error.kind = client_errc::timed_out;
            break;
        case RD_KAFKA_RESP_ERR__MSG_TIMED_OUT:
            error.kind = client_errc::record_timed_out;
            break;
        case RD_KAFKA_RESP_ERR__QUEUE_FULL:
            error.kind = client_errc::queue_full;
            break;
        case RD_KAFKA_RESP_ERR__TRANSPORT:
        case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
        case RD_KAFKA_RESP_ERR__RESOLVE:
            error.kind = client_errc::unreachable;
            break;
        case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
            error.kind = client_errc::unknown_topic;
            break;
        case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
            error.kind = client_errc::unknown_partition;
            break;
        case RD_KAFKA_RESP_ERR__FATAL:
            error.kind = client_errc::fatal;
            break;
        case RD_KAFKA_RESP_ERR__PARTITION_EOF:
            error.kind = client_errc::end_of_partition;
            break;
        default:
            if (number > 0) {
                error.kind = client_errc::from_broker;
                error.code = static_cast<std::int16_t>(number);
            }
    }
    return error;
}

client_result<void> result_of(rd_kafka_error_s* error) {
    if (error == nullptr) return {};
    auto failed = error_of(rd_kafka_error_code(error), rd_kafka_error_string(error));
    failed.retriable = rd_kafka_error_is_retriable(error) != 0;
    failed.needs_abort = rd_kafka_error_txn_requires_abort(error) != 0;
    if (rd_kafka_error_is_fatal(error) != 0) failed.kind = client_errc::fatal;
    rd_kafka_error_destroy(error);
    return std::unexpected(std::move(failed));
}

handle::handle(client_options options, void* owner) : options_(std::move(options)), owner_(owner) {}

int handle::on_connect(int descriptor, const sockaddr* address, int size, const char* name,
                       void* opaque) {
    const base::bytes_view bytes(reinterpret_cast<const std::byte*>(address),
                                 static_cast<std::size_t>(size));
    try {
        return static_cast<handle*>(opaque)->relay_->connect(descriptor, bytes, name);
    } catch (const std::bad_alloc&) {
        return ENOMEM;
    }
}

std::optional<client_error> handle::take_refusal() const {
    return relay_ ? relay_->take_refusal() : std::nullopt;
}

bool handle::flush_relay(milliseconds timeout) const {
    return !relay_ || relay_->flush(timeout);
}

client_result<void> handle::await_login(milliseconds& timeout) const {
    constexpr milliseconds slice{100};
    const auto deadline_ms = base::steady_ms() + timeout.count();
    while (relay_ && !relay_->is_connected()) {
        if (auto refusal = take_refusal()) return std::unexpected(std::move(*refusal));
        if (timeout.count() == 0)
            return std::unexpected(error_of(RD_KAFKA_RESP_ERR__TRANSPORT, relay_->trouble()));
        // The library connects only when a request needs it.
        const rd_kafka_metadata_t* answer = nullptr;
        (void)rd_kafka_metadata(client_, 0, nullptr, &answer,
                                static_cast<int>(std::min(timeout, slice).count()));
        const metadata_owner unused(answer);
        timeout = milliseconds(std::max<std::int64_t>(deadline_ms - base::steady_ms(), 0));
    }
    return {};
}

void handle::on_log(const rd_kafka_s* client, int level, const char* facility, const char* text) {
    const auto* self = static_cast<const handle*>(rd_kafka_opaque(client));
    if (self == nullptr || !self->options_.on_log) return;
    // The library guesses why its socket was closed. The relay has logged the reason.
    if (self->relay_ && std::string_view(text).contains("APIVERSION_QUERY") &&
        !self->relay_->trouble().empty())
        return;
    self->options_.on_log({.level = level_of(level), .facility = facility, .text = text});
}

client_result<std::unique_ptr<handle>> handle::create(client_kind kind, client_options options,
                                                      void* owner,
                                                      const prepare_function& prepare) {
    auto relay = builtin::relay::create(options);
    if (!relay) return std::unexpected(relay.error());
    const auto ticket = admit_client(options.settings);
    if (!ticket) return std::unexpected(ticket.error());
    error_text text{};
    conf_owner conf(rd_kafka_conf_new());
    set_patience(conf.get());
    for (const auto& [name, value] : options.settings) {
        const auto set =
            rd_kafka_conf_set(conf.get(), name.c_str(), value.c_str(), text.data(), text.size());
        if (set == RD_KAFKA_CONF_OK) continue;
        return std::unexpected(client_error{.kind = client_errc::bad_setting, .text = text.data()});
    }
    std::unique_ptr<handle> made(new handle(std::move(options), owner));
    rd_kafka_conf_set_opaque(conf.get(), made.get());
    rd_kafka_conf_set_log_cb(conf.get(), &handle::on_log);
    made->relay_ = std::move(*relay);
    if (made->relay_) rd_kafka_conf_set_connect_cb(conf.get(), &handle::on_connect);
    if (kind == client_kind::consumer)
        (void)rd_kafka_conf_interceptor_add_on_new(conf.get(), "weir", on_consumer_created,
                                                   nullptr);
    prepare(conf.get());
    const auto type = kind == client_kind::producer ? RD_KAFKA_PRODUCER : RD_KAFKA_CONSUMER;
    made->client_ = rd_kafka_new(type, conf.get(), text.data(), text.size());
    if (made->client_ == nullptr) {
        return std::unexpected(client_error{.kind = client_errc::bad_setting, .text = text.data()});
    }
    (void)conf.release();  // the client has it now
    return made;
}

handle::~handle() {
    if (client_ != nullptr) rd_kafka_destroy(client_);
}

std::optional<std::int64_t> handle::high_watermark(const std::string& topic,
                                                   std::int32_t partition) const {
    std::int64_t low = -1;
    std::int64_t high = -1;
    if (rd_kafka_get_watermark_offsets(client_, topic.c_str(), partition, &low, &high) !=
        RD_KAFKA_RESP_ERR_NO_ERROR) {
        return std::nullopt;
    }
    return high < 0 ? std::nullopt : std::optional(high);
}

client_result<topic_info> handle::topic(const std::string& name, milliseconds timeout) const {
    if (auto ready = await_login(timeout); !ready) return std::unexpected(ready.error());
    const topic_owner topic(rd_kafka_topic_new(client_, name.c_str(), nullptr));
    if (!topic) return std::unexpected(error_of(rd_kafka_last_error()));
    const auto answer = ask(client_, topic.get(), timeout);
    if (!answer) return std::unexpected(answer.error());
    if ((*answer)->topic_cnt != 1) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__BAD_MSG));
    return info_of((*answer)->topics[0]);
}

client_result<std::vector<topic_info>> handle::all_topics(milliseconds timeout) const {
    if (auto ready = await_login(timeout); !ready) return std::unexpected(ready.error());
    const auto answer = ask(client_, nullptr, timeout);
    if (!answer) return std::unexpected(answer.error());
    std::vector<topic_info> out;
    out.reserve((*answer)->topic_cnt);
    for (int index = 0; index < (*answer)->topic_cnt; ++index)
        out.push_back(info_of((*answer)->topics[index]));
    return out;
}

void follow_rebalance(rd_kafka_s* client, bool come, rd_kafka_topic_partition_list_s* partitions) {
    // Null if the client has left its group since the event was queued.
    const char* protocol = rd_kafka_rebalance_protocol(client);
    if (protocol == nullptr || std::string_view(protocol) != "COOPERATIVE") {
        (void)rd_kafka_assign(client, come ? partitions : nullptr);
    } else if (come) {
        (void)result_of(rd_kafka_incremental_assign(client, partitions));
    } else {
        (void)result_of(rd_kafka_incremental_unassign(client, partitions));
    }
}

}  // namespace weir::connect::kafka
