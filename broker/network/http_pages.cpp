#include "broker/network/http_pages.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::broker::network {
namespace {

constexpr std::size_t request_max = 8 * 1024;
constexpr auto patience = std::chrono::seconds(10);
constexpr std::size_t clients_max = 64;

std::string with_header(std::string_view status, std::string_view body) {
    return fmt::format(
        "HTTP/1.1 {}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
        "Content-Length: {}\r\nConnection: close\r\n\r\n{}",
        status, body.size(), body);
}

std::optional<std::string_view> header_value(std::string_view request, std::string_view name) {
    for (const auto line : base::split(request.substr(0, request.find("\r\n\r\n")), '\n')) {
        const auto colon = line.find(':');
        if (colon != line.npos && base::equals_ignoring_case(line.substr(0, colon), name))
            return base::trim(line.substr(colon + 1));
    }
    return std::nullopt;
}

std::string refusal_page(const base::http::verdict& refused) {
    std::string status = refused.status == 400 ? "400 Bad Request" : "403 Forbidden";
    if (refused.status == 401)
        status = fmt::format("401 Unauthorized\r\nWWW-Authenticate: {}", base::http::challenge);
    return with_header(status, fmt::format("{}\n", refused.message));
}

}  // namespace

http_pages::http_pages(io::asio_shard& on, std::map<std::string, page_maker> pages,
                       const base::http::policy& security)
    : shard_(on), pages_(std::move(pages)), gate_(security), work_(on) {}

http_pages::~http_pages() = default;

io::network_result<io::endpoint> http_pages::start(const io::endpoint& where) {
    auto listener = io::tcp_listener::listen(shard_, where);
    if (!listener) return std::unexpected(listener.error());
    listener_ = std::move(*listener);
    gate_.note_listening(where.host, listener_->local().host);
    work_.spawn(accept_loop());
    return listener_->local();
}

io::task<void> http_pages::stop() {
    if (listener_) listener_->close();
    for (auto* each : open_)
        each->close();
    co_await work_.join();
}

io::task<void> http_pages::accept_loop() {
    for (;;) {
        auto socket = co_await listener_->accept();
        if (!socket) co_return;
        if (open_.size() < clients_max) work_.spawn(serve(std::move(*socket).adopt(shard_)));
    }
}

io::task<void> http_pages::serve(std::unique_ptr<io::connection> client) {
    open_.push_back(client.get());
    auto* raw = client.get();
    const auto limit = shard_.call_at(shard_.now() + patience, [raw] { raw->close(); });
    base::http::transport transport(gate_, client->peer().host);
    std::string request;
    bool complete = false;
    while (!complete && !transport.has_ended() && request.size() < request_max) {
        std::byte chunk[1024];
        const auto read = co_await client->read_some(chunk);
        if (!read || *read == 0) break;
        auto decoded = transport.decode(base::as_text(base::bytes_view(chunk).first(*read)));
        request += decoded.text;
        complete = request.contains("\r\n\r\n");
        if (complete) {
            auto text = co_await answer(request, transport);
            decoded.reply += transport.encode(std::move(text), true);
        }
        if (decoded.reply.empty()) continue;
        const base::bytes_view pieces[] = {base::as_bytes(decoded.reply)};
        if (!co_await client->write(pieces, false)) break;
    }
    client->close();
    std::erase(open_, raw);
}

io::task<std::string> http_pages::answer(const std::string& request,
                                         const base::http::transport& from) {
    const auto method_end = request.find(' ');
    const auto target_end = request.find_first_of(" ?", method_end + 1);
    const auto target = request.substr(method_end + 1, target_end - method_end - 1);
    if (request.substr(0, method_end) != "GET") {
        co_return with_header("405 Method Not Allowed", "only GET is supported\n");
    }
    const auto found = pages_.find(target);
    const auto verdict =
        gate_.admit(found == pages_.end() ? base::http::access::view : found->second.needs,
                    {.address = from.peer_address(),
                     .is_encrypted = from.is_encrypted(),
                     .host = header_value(request, "host").value_or(""),
                     .origin = header_value(request, "origin"),
                     .authorization = header_value(request, "authorization")},
                    "GET " + target);
    if (!verdict.is_allowed()) {
        const auto due = shard_.now() + std::chrono::milliseconds(verdict.delay_ms);
        co_await io::sleep_until(shard_, due);
        co_return refusal_page(verdict);
    }
    if (found == pages_.end()) {
        co_return with_header("404 Not Found",
                              "not found; the available pages are /metrics and /health\n");
    }
    auto making = found->second.make();
    auto made = co_await std::move(making);
    if (verdict.hides_details) made.text = made.unavailable ? "unavailable\n" : "ok\n";
    co_return with_header(made.unavailable ? "503 Service Unavailable" : "200 OK", made.text);
}

}  // namespace weir::broker::network
