// scripted_brokers: lets a test play the brokers for a client's core, request by request.
#pragma once

#include "broker/client/core/cluster_core.hpp"
#include "tests/unit/broker/client/frames.hpp"

namespace weir::broker::client {

struct sent_request {
    link_id link = 0;
    protocol::api_key key = protocol::api_key::produce;
    std::int16_t version = 0;
    std::int32_t correlation = 0;
    base::bytes body = {};

    template <class Request>
    Request as() const {
        auto copy = body;
        protocol::reader in(copy);
        return Request::decode(in, version).value();
    }
};

template <class Core>
class scripted_brokers {
  protected:
    static constexpr time_us start_time = 1'000'000;

    template <class... Arguments>
    explicit scripted_brokers(Arguments... arguments) : core_(std::move(arguments)...) {}

    // Accepts connections and answers ApiVersions. Returns the first other request.
    std::optional<sent_request> next_request() {
        for (core_.pump(now_, out_); !out_.actions.empty(); core_.pump(now_, out_)) {
            const auto action = std::move(out_.actions.front());
            out_.actions.erase(out_.actions.begin());
            if (const auto* opening = std::get_if<open_link>(&action)) {
                opened_.push_back(opening->where);
                core_.opened(opening->link, now_, out_);
            }
            const auto* frame = std::get_if<send_frame>(&action);
            if (frame == nullptr) continue;
            auto sent = parse(*frame);
            if (sent.key != protocol::api_key::api_versions) return sent;
            protocol::api_versions_response versions;
            for (const auto key : keys_) {
                versions.api_keys.push_back(
                    {.api_key = static_cast<std::int16_t>(key), .max_version = version_max_});
            }
            respond(sent, versions);
        }
        return std::nullopt;
    }

    template <class Response>
    void respond(const sent_request& to, const Response& response) {
        auto bytes = test::answer_frame(response, to.version, to.correlation);
        core_.received(to.link, bytes, now_, out_);
    }

    Core core_;
    std::vector<protocol::api_key> keys_;  // that the brokers support
    std::int16_t version_max_ = 6;
    time_us now_ = start_time;
    effects out_;
    std::vector<server_address> opened_;

  private:
    static sent_request parse(const send_frame& frame) {
        auto bytes = test::whole_of(frame.bytes);
        protocol::reader in(base::mutable_bytes(bytes).subspan(4));
        sent_request sent{.link = frame.link,
                          .key = static_cast<protocol::api_key>(in.get_int16()),
                          .version = in.get_int16(),
                          .correlation = in.get_int32()};
        const auto client_id_size = in.get_int16();
        const bool has_tags = protocol::request_header_version(sent.key, sent.version) >= 2;
        sent.body.assign(bytes.begin() + 14 + client_id_size + (has_tags ? 1 : 0), bytes.end());
        return sent;
    }
};

}  // namespace weir::broker::client
