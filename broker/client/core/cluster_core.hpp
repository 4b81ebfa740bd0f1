// cluster_core: what the clients of this folder have in common, as a state machine: links to
// brokers, requests under way on them, where brokers and leaders are. client_core sends records,
// fetch_core reads them, group_core joins a group, admin_core sends single requests. Pure: no
// clock, no socket; what is chosen at random follows a seed.
//
// Every call may be followed by pump(), which does what can be done now; wake_at() then says when
// there will be more to do without anything coming in.
#pragma once

#include <algorithm>
#include <map>

#include "base/prng.hpp"
#include "broker/client/core/link.hpp"
#include "broker/protocol/messages/metadata_request.hpp"
#include "broker/protocol/messages/metadata_response.hpp"

namespace weir::broker::client {

// Whether an error says that the leader of a partition is another one, or none.
bool asks_for_metadata(error_code error);
// An error of a broker, with its name as the text.
failure broker_failure(error_code error);

class cluster_core {
  public:
    explicit cluster_core(client_settings settings);
    virtual ~cluster_core() = default;
    cluster_core(const cluster_core&) = delete;
    cluster_core& operator=(const cluster_core&) = delete;

    // The network's side.
    void opened(link_id link, time_us now, effects& out);
    void closed(link_id link, std::string_view why, time_us now, effects& out);
    // A whole frame without its size.
    void received(link_id link, base::mutable_bytes frame, time_us now, effects& out);

    virtual void pump(time_us now, effects& out) = 0;
    time_us wake_at() const { return wake_at_; }
    // An answer is awaited, or a link is being opened.
    bool is_under_way() const;
    // The last that went wrong with a connection, for those who give up waiting.
    const std::string& last_trouble() const { return last_trouble_; }
    // What a caller reports when it stops waiting.
    failure timeout_failure() const;
    // When the cluster was last asked where everything is.
    time_us metadata_at() const { return metadata_at_; }
    bool has_ready_link() const;
    const client_settings& settings() const { return settings_; }

  protected:
    using topic_metadata = protocol::metadata_response::metadata_response_topic;
    static constexpr link::version_range metadata_versions{.min = 4, .max = 12};
    static constexpr std::int16_t first_find_of_many = 4;  // KIP-699

    // Of the kind of client. An answer that it has asked for; what was asked for on a link that is
    // no more; the topics it wants to know of, and what is said of one; whether it knows enough.
    virtual void on_answer(link& from, request_under_way& of, protocol::reader& in, time_us now,
                           effects& out) = 0;
    virtual void on_closed(link_id id, const std::deque<request_under_way>& lost, time_us now,
                           effects& out) = 0;
    virtual void name_topics(protocol::metadata_request& into) const = 0;
    virtual void take_topic(const topic_metadata& from, time_us now) = 0;
    virtual bool knows_leaders() const = 0;

    link* known_link(link_id id);
    link* link_to(std::int32_t node, time_us now, effects& out);
    link* any_link(time_us now, effects& out);
    void drop(link& what, std::string_view why, time_us now, effects& out);
    // False when the broker knows no version that fits.
    template <class Request>
    bool ask(link& to, const Request& request, std::int16_t version, asked_for purpose, time_us now,
             effects& out, std::vector<std::shared_ptr<batch>> batches = {});
    void check_deadlines(time_us now, effects& out);
    void start_pump() { wake_at_ = never; }
    void wake(time_us at) { wake_at_ = std::min(wake_at_, at); }
    time_us backoff_of(std::uint32_t failures);

    void want_metadata() { metadata_wanted_ = true; }
    void pump_metadata(time_us now, effects& out);
    void take_brokers(const protocol::metadata_response& from, time_us now, effects& out);
    // Reads a FindCoordinator response, stores the coordinator's address and returns its node id.
    std::expected<std::int32_t, error_code> take_coordinator(protocol::reader& in,
                                                             std::int16_t version);

    const client_settings settings_;
    std::map<link_id, link> links_;
    std::int32_t next_correlation_ = 1;
    std::string last_trouble_;
    std::int16_t transaction_version_ = 0;  // of the cluster
    std::int32_t controller_ = -1;
    time_us granted_wait_ = 0;  // how long a broker was asked to hold a request

  private:
    bool open(link& what, time_us now, effects& out);
    time_us setup_timeout() const {
        return std::min(settings_.setup_timeout, settings_.request_timeout);
    }
    bool waits_for_setup(time_us now);
    time_us silent_from(const link& of) const;
    void watch_silence(const link& of, time_us now);
    void wake_for(const link& awaited, time_us now);
    void let_go(link& what, effects& out);
    void greet(link& to, time_us now, effects& out);
    void dispatch(link& from, request_under_way& of, protocol::reader& in, time_us now,
                  effects& out);
    void on_greeting(link& from, const request_under_way& of, protocol::reader& in, time_us now,
                     effects& out);
    void on_metadata(const request_under_way& of, protocol::reader& in, time_us now, effects& out);

    base::prng random_;
    std::size_t any_turn_ = 0;
    std::size_t under_way_ = 0;  // requests
    time_us wake_at_ = never;

    bool metadata_wanted_ = false;
    bool metadata_asked_ = false;
    time_us metadata_at_ = 0;        // the last answer
    time_us metadata_retry_at_ = 0;  // not before
    time_us next_probe_at_ = 0;
    std::uint32_t metadata_failures_ = 0;
    std::int32_t brokers_ = 0;
};

// Encodes a request with its header and its size in front.
template <class Request>
protocol::writer frame_of(const Request& request, std::int16_t version, std::int32_t correlation,
                          const std::string& client_id) {
    constexpr auto key = static_cast<protocol::api_key>(Request::message_key);
    protocol::writer out;
    out.put_int32(0);  // the size
    out.put_int16(Request::message_key);
    out.put_int16(version);
    out.put_int32(correlation);
    // The client id stays a plain string in flexible headers too (KIP-482).
    out.put_nullable_string(client_id, false);
    if (protocol::request_header_version(key, version) >= 2) out.put_unsigned_varint(0);
    request.encode(out, version);
    out.patch_int32(0, static_cast<std::int32_t>(out.size() - sizeof(std::int32_t)));
    return out;
}

template <class Request>
bool cluster_core::ask(link& to, const Request& request, std::int16_t version, asked_for purpose,
                       time_us now, effects& out, std::vector<std::shared_ptr<batch>> batches) {
    if (version < 0) return false;
    request_under_way sent{.correlation = next_correlation_,
                           .key = static_cast<protocol::api_key>(Request::message_key),
                           .version = version,
                           .purpose = purpose,
                           .deadline = now + settings_.request_timeout,
                           .batches = std::move(batches)};
    next_correlation_ = (next_correlation_ + 1) & INT32_MAX;
    send_frame frame{.link = to.id,
                     .bytes = frame_of(request, version, sent.correlation, settings_.client_id),
                     .memory = {}};
    for (const auto& each : sent.batches)
        frame.memory.push_back(each);
    out.actions.emplace_back(std::move(frame));
    to.requests.push_back(std::move(sent));
    ++under_way_;
    wake_for(to, now);
    return true;
}

}  // namespace weir::broker::client
