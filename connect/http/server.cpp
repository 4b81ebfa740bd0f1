#include "connect/http/server.hpp"

#include <fmt/format.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <exception>
#include <functional>
#include <optional>
#include <set>
#include <thread>
#include <utility>

#include "base/http/gate.hpp"
#include "base/http/transport.hpp"
#include "base/log.hpp"
#include "base/text/ascii.hpp"
#include "connect/http/client/get.hpp"
#include "connect/http/handler_pool.hpp"
#include "connect/http/target.hpp"
#include "connect/limits/threads.hpp"

namespace weir::connect::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using asio::ip::tcp;
using error_code = boost::system::error_code;
using clock = std::chrono::steady_clock;
// Asio and Beast compile an operation again for each type of handler, so handlers share this one.
using completion = std::function<void(error_code, std::size_t)>;

// A connection that was told to go may send this much and this long, so that it reads why.
constexpr std::size_t farewell_bytes_max = 64 * 1024 * 1024;
constexpr auto farewell_time = std::chrono::seconds(1);
// Connections beyond connections_max that are told so; the ones after them are closed at once.
constexpr std::size_t refused_max = 32;
// What a connection reads beyond a header: the beginning of the body, or requests sent ahead.
constexpr std::size_t reads_ahead_max = 64 * 1024;
constexpr auto pause_after_accept_error = std::chrono::milliseconds(100);

response refusal_of(const base::http::verdict& refused) {
    auto out = error_response(refused.status, refused.message);
    if (refused.status == 401) out.headers.emplace_back("WWW-Authenticate", base::http::challenge);
    return out;
}

// Empty if the peer has already left.
std::string peer_of(const tcp::socket& socket) {
    error_code error;
    const auto peer = socket.remote_endpoint(error);
    return error ? std::string() : peer.address().to_string();
}

// Beast's serializer compiles to several hundred kilobytes, mostly for chunks, which we never send.
std::string head_of(const beast::http::response_header<>& header) {
    auto out =
        fmt::format("HTTP/1.1 {} {}\r\n", header.result_int(), std::string_view(header.reason()));
    for (const auto& each : header)
        out.append(each.name_string()).append(": ").append(each.value()).append("\r\n");
    return out + "\r\n";
}

}  // namespace

struct server::state {
    state(server_options given, router table)
        : options(std::move(given)),
          routes(std::move(table)),
          gate(options.gate ? options.gate : std::make_shared<base::http::gate>(options.security)),
          acceptor(loop),
          timer(loop),
          handlers({.threads_per_lane = options.threads_per_lane_max,
                    .queued = options.queued_requests_max}) {}

    std::expected<void, std::string> listen();
    void accept() noexcept;
    void accept_later() noexcept;
    void run();
    void post(std::function<void()> work) { asio::post(loop, std::move(work)); }
    void admit(tcp::socket socket);
    void begin_stop(milliseconds patience) noexcept;
    void left(connection* which);

    server_options options;
    router routes;
    std::shared_ptr<base::http::gate> gate;
    std::string address;
    asio::io_context loop{1};
    tcp::acceptor acceptor;
    asio::steady_timer timer;
    std::set<connection*> connections;
    bool stopping = false;
    std::jthread thread;
    handler_pool handlers;  // last, because its jobs use the members above
};

// One connection; lives as long as something of it is under way.
class server::connection : public std::enable_shared_from_this<server::connection> {
  public:
    connection(state& owner, tcp::socket socket)
        : owner_(owner),
          stream_(std::move(socket)),
          timer_(owner.loop),
          transport_(*owner.gate, peer_of(stream_.socket())) {
        owner_.connections.insert(this);
    }
    ~connection() { owner_.left(this); }

    // Waits for the first byte of a request. A TLS handshake counts as idle time.
    void wait();
    // Says 503 and closes.
    void refuse();
    void close() { stream_.close(); }
    // Closes, after a 503 if a handler has not returned yet.
    void abandon();
    bool is_idle() const { return is_idle_; }
    clock::time_point idle_since() const { return idle_since_; }

  private:
    using step = void (connection::*)();

    void read_some(completion done) {
        stream_.async_read_some(asio::buffer(received_), std::move(done));
    }
    // These two continue with `next` unless the connection ends. `bytes` are already encoded.
    void receive(step next);
    void write(std::string bytes, step next);
    void begin_request();
    void parse();
    void on_bad_read(error_code error);
    void answer();
    request take_request();
    base::http::verdict check_access(request& asked);
    void dispatch(request asked, bool with_body, bool keep_alive);
    void send(const response& what, bool with_body, bool keep_alive);
    // Sends `what` after `delay`, unless send_instead() is called first.
    void send_after(milliseconds delay, response what, bool with_body, bool keep_alive);
    void send_instead(response what, bool keep_alive);
    void say_goodbye();
    void drain(std::size_t bytes_left);

    state& owner_;
    beast::tcp_stream stream_;
    asio::steady_timer timer_;
    base::http::transport transport_;
    std::array<char, 4096> received_{};
    std::string buffer_;  // decoded, and not yet parsed
    std::optional<beast::http::request_parser<beast::http::string_body>> parser_;
    std::string sending_;
    std::optional<response> delayed_;
    bool delayed_keeps_alive_ = false;
    bool is_idle_ = false;
    clock::time_point idle_since_;
};

void server::connection::receive(step next) {
    if (transport_.has_ended()) return close();
    read_some([this, self = shared_from_this(), next](error_code error, std::size_t size) {
        if (error) return close();
        auto [text, reply] = transport_.decode({received_.data(), size});
        buffer_ += text;
        reply.empty() ? (this->*next)() : write(std::move(reply), next);
    });
}

void server::connection::write(std::string bytes, step next) {
    sending_ = std::move(bytes);
    completion done = [this, self = shared_from_this(), next](error_code error, std::size_t) {
        std::string().swap(sending_);  // an idle connection keeps no memory
        error ? close() : (this->*next)();
    };
    asio::async_write(stream_, asio::buffer(sending_), std::move(done));
}

void server::connection::wait() {
    if (owner_.stopping) return close();
    is_idle_ = true;
    idle_since_ = clock::now();
    stream_.expires_after(owner_.options.idle_timeout);
    begin_request();
}

void server::connection::begin_request() {
    if (buffer_.empty()) return receive(&connection::begin_request);
    is_idle_ = false;
    parser_.emplace();
    parser_->header_limit(owner_.options.header_bytes_max);
    parser_->body_limit(owner_.options.body_bytes_max);
    stream_.expires_after(owner_.options.request_timeout);
    parse();
}

void server::connection::parse() {
    while (!parser_->is_done() && !buffer_.empty()) {
        error_code error;
        buffer_.erase(0, parser_->put(asio::const_buffer(buffer_.data(), buffer_.size()), error));
        if (error == beast::http::error::need_more) break;
        if (error) return on_bad_read(error);
    }
    if (parser_->is_done()) return answer();
    if (buffer_.size() > owner_.options.header_bytes_max + reads_ahead_max)
        return on_bad_read(beast::http::error::buffer_overflow);
    const auto expectation = parser_->get()[beast::http::field::expect];
    if (!parser_->is_header_done() || !beast::iequals(expectation, "100-continue"))
        return receive(&connection::parse);
    parser_->get().erase(beast::http::field::expect);
    write(transport_.encode("HTTP/1.1 100 Continue\r\n\r\n", false), &connection::parse);
}

void server::connection::on_bad_read(error_code error) {
    using http_error = beast::http::error;
    if (error == http_error::body_limit) {
        return send(error_response(413, "HTTP 413 Request Entity Too Large"), true, false);
    }
    if (error == http_error::header_limit || error == http_error::buffer_overflow) {
        return send(error_response(431, "HTTP 431 Request Header Fields Too Large"), true, false);
    }
    send(error_response(400, fmt::format("HTTP 400 Bad Request: {}", error.message())), true,
         false);
}

request server::connection::take_request() {
    auto& message = parser_->get();
    request out;
    out.method = message.method_string();
    for (const auto& each : message) {
        out.headers.emplace_back(
            base::lower({each.name_string().data(), each.name_string().size()}),
            std::string(each.value().data(), each.value().size()));
    }
    out.body = std::move(message.body());
    return out;
}

void server::connection::answer() {
    const auto& message = parser_->get();
    const bool keep_alive = message.keep_alive() && !owner_.stopping;
    const bool is_head = message.method() == beast::http::verb::head;
    const bool needs_host = message.version() >= 11;
    auto parsed = parse_target({message.target().data(), message.target().size()});
    auto asked = take_request();
    if (is_head) asked.method = "GET";
    if (!parsed || (needs_host && !asked.header("host"))) {
        return send(error_response(400, "HTTP 400 Bad Request"), !is_head, false);
    }
    asked.path = std::move(parsed->path);
    asked.segments = std::move(parsed->segments);
    asked.query = std::move(parsed->query);
    asked.is_encrypted = transport_.is_encrypted();
    auto verdict = check_access(asked);
    if (!verdict.is_allowed())
        return send_after(milliseconds(verdict.delay_ms), refusal_of(verdict), !is_head,
                          keep_alive);
    asked.user = std::move(verdict.user);
    asked.hides_details = verdict.hides_details;
    dispatch(std::move(asked), !is_head, keep_alive);
}

base::http::verdict server::connection::check_access(request& asked) {
    error_code ignored;
    asked.address = transport_.peer_address();
    asked.local_address = stream_.socket().local_endpoint(ignored).address().to_string();
    return owner_.gate->admit(owner_.routes.needed_by(asked), asked.caller(),
                              asked.method + " " + asked.path);
}

void server::connection::dispatch(request asked, bool with_body, bool keep_alive) {
    const auto chosen = owner_.routes.lane_of(asked);
    if (chosen == lane::server) return send(owner_.routes.answer(asked), with_body, keep_alive);
    // The pointer is weak, because only the server's thread may destroy a connection.
    auto job = [&owner = owner_, weak = weak_from_this(), asked = std::move(asked),
                keep_alive]() mutable {
        if (weak.expired()) return;
        const auto reply = [&](response answer) {
            owner.post([weak, answer = std::move(answer), keep_alive]() mutable {
                if (const auto self = weak.lock())
                    self->send_instead(std::move(answer), keep_alive);
            });
        };
        try {
            reply(owner.routes.answer(asked));
        } catch (const std::exception& error) {
            reply(error_response(500, error.what()));
        }
    };
    if (const auto queued = owner_.handlers.submit(chosen, std::move(job)); !queued)
        return send(error_response(503, queued.error()), with_body, keep_alive);
    // A timeout closes the connection, so that the late response cannot answer the next request.
    send_after(owner_.options.handler_timeout, error_response(500, "Request timed out"), with_body,
               false);
}

void server::connection::send_after(milliseconds delay, response what, bool with_body,
                                    bool keep_alive) {
    delayed_ = std::move(what);
    delayed_keeps_alive_ = keep_alive;
    timer_.expires_after(delay);
    timer_.async_wait([this, self = shared_from_this(), with_body](error_code) {
        if (const auto due = std::exchange(delayed_, std::nullopt))
            send(*due, with_body, delayed_keeps_alive_);
    });
}

void server::connection::send_instead(response what, bool keep_alive) {
    if (!delayed_) return;
    delayed_ = std::move(what);
    delayed_keeps_alive_ = keep_alive && !owner_.stopping;
    timer_.cancel();
}

void server::connection::abandon() {
    delayed_ ? send_instead(error_response(503, "Weir is stopping."), false) : close();
}

void server::connection::send(const response& what, bool with_body, bool keep_alive) {
    beast::http::response<beast::http::empty_body> head(
        static_cast<beast::http::status>(what.status), 11);
    if (!what.content_type.empty()) {
        head.set(beast::http::field::content_type, what.content_type);
    }
    for (const auto& [name, value] : what.headers)
        head.insert(name, value);
    // What is shown changes, and is not for pages of other sites to guess at.
    if (head[beast::http::field::cache_control].empty())
        head.set(beast::http::field::cache_control, "no-store");
    head.set("X-Content-Type-Options", "nosniff");
    head.keep_alive(keep_alive);
    if (what.status != 204 && what.status != 304) head.content_length(what.body.size());
    stream_.expires_after(owner_.options.write_timeout);
    auto text = head_of(head.base());
    if (with_body) text += what.body;
    write(transport_.encode(std::move(text), !keep_alive),
          keep_alive ? &connection::wait : &connection::say_goodbye);
}

void server::connection::refuse() {
    // A TLS client could not read the response without a handshake.
    if (owner_.options.security.tls.has_identity()) return close();
    send(error_response(503, "Too many connections."), true, false);
}

// Closing with unread bytes resets the connection, and the client would not see the response.
void server::connection::say_goodbye() {
    error_code error;
    stream_.socket().shutdown(tcp::socket::shutdown_send, error);
    if (error) return close();
    stream_.expires_after(farewell_time);
    drain(farewell_bytes_max);
}

void server::connection::drain(std::size_t bytes_left) {
    read_some([self = shared_from_this(), bytes_left](error_code error, std::size_t size) {
        if (error || size >= bytes_left) return self->close();
        self->drain(bytes_left - size);
    });
}

std::expected<void, std::string> server::state::listen() {
    const auto failed = [&](const error_code& error) {
        return std::unexpected(
            fmt::format("cannot listen on {}: {}", options.listen, error.message()));
    };
    if (auto opened = gate->open(); !opened) return opened;
    const auto where = client::parse_address(options.listen);
    if (!where) return std::unexpected(fmt::format("cannot listen: {}", where.error()));
    error_code error;
    tcp::resolver resolver(loop);
    const auto found = resolver.resolve(where->host, where->port, tcp::resolver::passive, error);
    if (error || found.empty()) return failed(error);
    const tcp::endpoint endpoint = *found.begin();
    acceptor.open(endpoint.protocol(), error);
    if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(tcp::acceptor::max_listen_connections, error);
    if (error) return failed(error);
    const auto bound = acceptor.local_endpoint();
    const auto number = bound.address().to_string();
    address = fmt::format(fmt::runtime(bound.address().is_v6() ? "[{}]:{}" : "{}:{}"), number,
                          bound.port());
    gate->note_listening(where->host, number);
    if (!bound.address().is_loopback() && options.security.users.empty()) {
        base::log_warn(
            "{} is not a loopback address: anyone who can reach it can view and pause connectors "
            "without a password{}; set node.http_users",
            address, options.security.allows_remote ? ", and use every other route" : "");
    }
    return {};
}

// An exception destroys the handler that owns a connection, and so closes only that connection.
void server::state::run() {
    for (;;) {
        try {
            loop.run();
            return;
        } catch (const std::exception& error) {
            base::log_error("HTTP: {}", error.what());
        }
    }
}

// The server must never run without accepting, so a failure here ends the process.
void server::state::accept() noexcept {
    acceptor.async_accept([this](error_code error, tcp::socket socket) {
        if (stopping || !acceptor.is_open()) return;
        // Out of descriptors, say: connections that end make room.
        if (error) return accept_later();
        accept();
        admit(std::move(socket));
    });
}

void server::state::accept_later() noexcept {
    timer.expires_after(pause_after_accept_error);
    timer.async_wait([this](error_code) {
        if (!stopping) accept();
    });
}

void server::state::admit(tcp::socket socket) {
    if (connections.size() >= options.connections_max + refused_max) return;
    const bool is_full = connections.size() >= options.connections_max;
    connection* longest_idle = nullptr;
    for (auto* each : connections) {
        if (!is_full || !each->is_idle()) continue;
        if (!longest_idle || each->idle_since() < longest_idle->idle_since()) longest_idle = each;
    }
    const auto made = std::make_shared<connection>(*this, std::move(socket));
    if (longest_idle != nullptr) longest_idle->close();
    if (is_full && longest_idle == nullptr) return made->refuse();
    made->wait();
}

void server::state::begin_stop(milliseconds patience) noexcept {
    stopping = true;
    error_code ignored;
    acceptor.close(ignored);
    for (auto* each : connections) {
        if (each->is_idle()) each->close();
    }
    timer.cancel();
    if (connections.empty()) return;
    timer.expires_after(patience);
    timer.async_wait([this](error_code error) {
        if (error) return;
        options.write_timeout = farewell_time;
        for (auto* each : connections)
            each->abandon();
    });
}

void server::state::left(connection* which) {
    connections.erase(which);
    if (stopping && connections.empty()) timer.cancel();
}

server::server(std::unique_ptr<state> inside) : state_(std::move(inside)) {}

server::~server() {
    stop(milliseconds(1000));
}

std::expected<std::unique_ptr<server>, std::string> server::start(server_options options,
                                                                  router routes) {
    try {
        auto made = std::make_unique<state>(std::move(options), std::move(routes));
        if (auto listening = made->listen(); !listening) {
            return std::unexpected(listening.error());
        }
        made->accept();
        made->thread = limits::start_thread([inside = made.get()] { inside->run(); });
        return std::unique_ptr<server>(new server(std::move(made)));
    } catch (const std::exception& error) {
        return std::unexpected(fmt::format("the HTTP server cannot start: {}", error.what()));
    }
}

const std::string& server::address() const {
    return state_->address;
}

std::uint16_t server::port() const {
    return static_cast<std::uint16_t>(
        std::stoi(state_->address.substr(state_->address.rfind(':') + 1)));
}

bool server::has_running_handlers() const {
    return state_->handlers.is_busy();
}

void server::stop(milliseconds patience) {
    if (!state_->thread.joinable()) return;
    state_->post([inside = state_.get(), patience] { inside->begin_stop(patience); });
    state_->thread.join();
}

}  // namespace weir::connect::http
