#include "connect/http/client/client.hpp"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstring>
#include <deque>
#include <map>
#include <span>
#include <system_error>

#include "base/text/ascii.hpp"
#include "base/time/attempts.hpp"
#include "base/time/clock.hpp"
#include "connect/http/client/libcurl.hpp"
#include "connect/http/client/trust_store.hpp"

namespace weir::connect::http::client {
namespace {

constexpr int redirects_max = 3;
constexpr std::size_t header_bytes_max = 64 * 1024;
// A body that is dropped is read to its end up to here: a new connection costs more.
constexpr std::size_t dropped_bytes_max = 1 << 20;
constexpr long kept_connections_max = 65'536;
constexpr long upload_buffer_bytes = 256L * 1024;
constexpr std::int64_t never = INT64_MAX;

template <auto Free>
struct freed_by {
    void operator()(auto* pointer) const { ((*libcurl()).*Free)(pointer); }
};
using easy_handle = std::unique_ptr<CURL, freed_by<&libcurl_functions::easy_cleanup>>;
using text_list = std::unique_ptr<curl_slist, freed_by<&libcurl_functions::slist_free_all>>;

void append(text_list& list, const std::string& text) {
    auto* head = libcurl()->slist_append(list.get(), text.c_str());
    if (!list) list.reset(head);
}

struct socket_address {
    sockaddr_storage bytes{};
    unsigned size = 0;
    std::string ip;
};

// What is known about an origin. With a proxy, the addresses are the proxy's.
struct route {
    std::string origin;
    std::expected<std::optional<url>, std::string> proxy;
    std::vector<socket_address> addresses;
    base::address_turns turns;
    text_list fixed_addresses;  // from client_options::look_up

    bool has_proxy() const { return proxy && *proxy; }
};

enum class attempt_kind : std::uint8_t {
    reuse,    // sends over a kept connection; without one, the same as look_up
    look_up,  // collects the addresses and connects to none
    open,     // connects to one address and sends
};

struct attempt {
    attempt_kind kind = attempt_kind::reuse;
    std::size_t address = 0;
    std::int64_t deadline_ms = never;
    bool has_socket = false;
    int socket_error = 0;
    std::size_t header_bytes = 0;
    std::size_t dropped_bytes = 0;
    answer got;
};

// A request in progress. It is reused with its handle for later requests.
struct transfer {
    easy_handle easy{libcurl()->easy_init()};
    const client_options* options = nullptr;
    trust_store* trust = nullptr;
    request what;  // a redirect changes `to`
    text_list headers;
    route* via = nullptr;
    std::vector<socket_address> addresses;  // of the last look-up
    std::size_t addresses_left = 0;
    answer furthest;  // the first of their failures in the latest phase
    int redirects = 0;
    std::int64_t began_ms = 0;
    std::int64_t connect_end_ms = never;
    std::int64_t request_end_ms = never;
    attempt current;
    std::array<char, CURL_ERROR_SIZE> error{};

    template <class Value>
    void set(CURLoption option, Value value) {
        libcurl()->easy_setopt(easy.get(), option, value);
    }
    int info(CURLINFO name) const {
        long value = 0;
        libcurl()->easy_getinfo(easy.get(), name, &value);
        return static_cast<int>(value);
    }
    std::string header(const char* name) const {
        curl_header* found = nullptr;
        const auto code = libcurl()->easy_header(easy.get(), name, 0, CURLH_HEADER, -1, &found);
        return code == CURLHE_OK ? found->value : "";
    }
};

// ---- libcurl's callbacks ------------------------------------------------------------------------

// libcurl offers each address in turn until it gets a socket that connects.
curl_socket_t on_socket(void* context, curlsocktype, curl_sockaddr* offered) noexcept {
    auto& self = *static_cast<transfer*>(context);
    if (self.current.kind != attempt_kind::open) {
        std::array<char, NI_MAXHOST> ip{};
        ::getnameinfo(&offered->addr, offered->addrlen, ip.data(), ip.size(), nullptr, 0,
                      NI_NUMERICHOST);
        try {
            auto& added =
                self.addresses.emplace_back(sockaddr_storage{}, offered->addrlen, ip.data());
            std::memcpy(&added.bytes, &offered->addr, offered->addrlen);
        } catch (const std::bad_alloc&) {
            self.current.socket_error = ENOMEM;
        }
        return CURL_SOCKET_BAD;
    }
    if (std::exchange(self.current.has_socket, true)) return CURL_SOCKET_BAD;
    // libcurl lets this callback replace the address, and has room for one of any family.
    const auto& chosen = self.addresses[self.current.address];
    offered->family = chosen.bytes.ss_family;
    offered->addrlen = chosen.size;
    std::memcpy(&offered->addr, &chosen.bytes, chosen.size);
    const int made = ::socket(offered->family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (made < 0) self.current.socket_error = errno;
    return made;
}

CURLcode on_handshake(CURL*, void* tls_context, void* context) noexcept {
    auto& self = *static_cast<transfer*>(context);
    self.current.got.last_phase = phase::handshake;
    self.trust->install(tls_context);
    return CURLE_OK;
}

// Called when there is a connection, before the request is sent.
int on_connected(void* context, char* ip, char*, int, int) {
    auto& self = *static_cast<transfer*>(context);
    auto& current = self.current;
    // After a stale connection, libcurl would repeat the request on up to five other kept ones.
    if (std::exchange(current.got.has_reached, true)) return CURL_PREREQFUNC_ABORT;
    current.got.last_phase = phase::receive;
    const auto& known = self.via->addresses;
    if (current.kind == attempt_kind::reuse) {
        const auto found = std::ranges::find(known, std::string_view(ip), &socket_address::ip);
        current.address = static_cast<std::size_t>(found - known.begin());
    }
    // An address that has never responded gets only its share of the time.
    const auto now = base::steady_ms();
    const auto whole_ms = self.options->request_ms;
    self.request_end_ms = std::min(self.request_end_ms, now + whole_ms);
    current.deadline_ms =
        std::min(self.request_end_ms, now + self.via->turns.patience_ms(whole_ms, known.size()));
    return CURL_PREREQFUNC_OK;
}

std::size_t on_header(char*, std::size_t, std::size_t size, void* context) {
    auto& current = static_cast<transfer*>(context)->current;
    current.header_bytes += size;
    return current.header_bytes > header_bytes_max ? CURL_WRITEFUNC_ERROR : size;
}

// Receives the body after decompression.
std::size_t on_body(char* data, std::size_t, std::size_t size, void* context) noexcept {
    auto& self = *static_cast<transfer*>(context);
    auto& body = self.current.got.body;
    const auto kept = std::min(size, self.options->body_bytes_max - body.size());
    try {
        body.append(data, kept);
    } catch (const std::bad_alloc&) {
        return CURL_WRITEFUNC_ERROR;
    }
    self.current.dropped_bytes += size - kept;
    return self.current.dropped_bytes > dropped_bytes_max ? CURL_WRITEFUNC_ERROR : size;
}

// ---- options ------------------------------------------------------------------------------------

void set_tls(transfer& self, const client_options& options) {
    self.set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
    self.set(CURLOPT_SSL_VERIFYPEER, options.tls_verify ? 1L : 0L);
    self.set(CURLOPT_SSL_VERIFYHOST,
             options.tls_verify && options.tls_server_cert.empty() ? 2L : 0L);
    // on_handshake() installs the authorities.
    self.set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
    self.set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    if (!options.tls_cert.empty()) self.set(CURLOPT_SSLCERT, options.tls_cert.c_str());
    if (!options.tls_key.empty()) self.set(CURLOPT_SSLKEY, options.tls_key.c_str());
}

void set_up(transfer& self, const client_options& options, trust_store& trust) {
    self.options = &options;
    self.trust = &trust;
    self.set(CURLOPT_ERRORBUFFER, self.error.data());
    self.set(CURLOPT_NOSIGNAL, 1L);
    self.set(CURLOPT_QUICK_EXIT, 1L);  // removing a handle does not wait for its name look-up
    self.set(CURLOPT_PROTOCOLS_STR, "http,https");
    self.set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_2TLS});
    self.set(CURLOPT_USERAGENT, "weir");
    self.set(CURLOPT_ACCEPT_ENCODING, "gzip");
    self.set(CURLOPT_UPLOAD_BUFFERSIZE, upload_buffer_bytes);
    // Just long enough for an open attempt to find the result of its look-up.
    self.set(CURLOPT_DNS_CACHE_TIMEOUT, 2L);
    // The attempts' deadlines come first, although libcurl gives an address half of this.
    self.set(CURLOPT_CONNECTTIMEOUT_MS,
             std::clamp<long>(options.connect_ms, 100'000, INT_MAX / 3) * 3);
    self.set(CURLOPT_PROXY, "");  // proxy_for() decides, not libcurl
    self.set(CURLOPT_NOPROXY, "");
    self.set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    self.set(CURLOPT_OPENSOCKETFUNCTION, on_socket);
    self.set(CURLOPT_SSL_CTX_FUNCTION, on_handshake);
    self.set(CURLOPT_PREREQFUNCTION, on_connected);
    self.set(CURLOPT_HEADERFUNCTION, on_header);
    self.set(CURLOPT_WRITEFUNCTION, on_body);
    for (const auto option : {CURLOPT_PRIVATE, CURLOPT_OPENSOCKETDATA, CURLOPT_SSL_CTX_DATA,
                              CURLOPT_PREREQDATA, CURLOPT_HEADERDATA, CURLOPT_WRITEDATA})
        self.set(option, &self);
    set_tls(self, options);
}

// Of headers with the same name, the last one is sent.
text_list header_list(const request& what) {
    const auto is_among = [&](std::string_view name, std::size_t first) {
        return std::ranges::any_of(std::span(what.headers).subspan(first), [&](const auto& each) {
            return base::equals_ignoring_case(each.first, name);
        });
    };
    text_list list;
    std::string line;
    for (std::size_t index = 0; index < what.headers.size(); ++index) {
        const auto& name = what.headers[index].first;
        if (is_among(name, index + 1)) continue;
        // libcurl sends "Name;" as an empty header; "Name:" suppresses its default header.
        const auto value = base::trim(what.headers[index].second, base::blanks);
        append(list, line.assign(name).append(value.empty() ? ";" : ": ").append(value));
    }
    for (const std::string_view name : {"Accept", "Content-Type", "Expect"}) {
        if (!is_among(name, 0)) append(list, line.assign(name).append(":"));
    }
    return list;
}

void set_message(transfer& self) {
    const auto& what = self.what;
    self.headers = header_list(what);
    self.set(CURLOPT_HTTPHEADER, self.headers.get());
    self.set(CURLOPT_CUSTOMREQUEST, what.method.c_str());
    self.set(CURLOPT_HTTPGET, 1L);
    if (what.method == "HEAD") {
        self.set(CURLOPT_NOBODY, 1L);
    } else if (what.body || what.method != "GET") {
        const auto size = what.body ? what.body->size() : 0;
        self.set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(size));
        self.set(CURLOPT_POSTFIELDS, what.body ? what.body->c_str() : "");
    }
}

void set_route(transfer& self, route& via) {
    self.set(CURLOPT_RESOLVE, via.fixed_addresses.get());
    if (std::exchange(self.via, &via) == &via) return;
    self.set(CURLOPT_URL, via.origin.c_str());
    if (!via.has_proxy()) return self.set(CURLOPT_PROXY, "");
    // The credentials are passed separately, because libcurl's messages may quote the URL.
    const auto& proxy = **via.proxy;
    const bool has_login = !proxy.user.empty() || !proxy.password.empty();
    self.set(CURLOPT_PROXY, proxy.origin().c_str());
    self.set(CURLOPT_PROXYPORT, std::stol(proxy.port));
    self.set(CURLOPT_PROXYUSERNAME, has_login ? proxy.user.c_str() : nullptr);
    self.set(CURLOPT_PROXYPASSWORD, has_login ? proxy.password.c_str() : nullptr);
}

// ---- results ------------------------------------------------------------------------------------

std::string cause_of(const transfer& self, CURLcode code) {
    if (code == CURLE_OPERATION_TIMEDOUT) return "timed out";
    if (code == CURLE_GOT_NOTHING) return "closed by peer";
    if (self.current.header_bytes > header_bytes_max) return "header limit exceeded";
    if (code == CURLE_COULDNT_CONNECT) {
        const int own = self.current.socket_error;
        const int number = own != 0 ? own : self.info(CURLINFO_OS_ERRNO);
        if (number != 0) return std::generic_category().message(number);
    }
    if (const int status = self.info(CURLINFO_HTTP_CONNECTCODE); status >= 300)
        return "the proxy responded with HTTP " + std::to_string(status);
    std::string detail = self.error[0] != '\0' ? self.error.data() : libcurl()->easy_strerror(code);
    if (code != CURLE_PEER_FAILED_VERIFICATION) return detail;
    return "certificate verify failed (" + detail + ")";
}

std::string through_proxy(const route& via) {
    return via.has_proxy() ? "through proxy " + (*via.proxy)->origin() : "";
}

void set_failure(answer& got, const route& via, std::string cause) {
    constexpr std::array phases = {"resolve ", "connect to ", "TLS handshake with ", "receive "};
    got.cause = via.has_proxy() ? cause + " (" + through_proxy(via) + ")" : std::move(cause);
    got.failure = phases[static_cast<std::size_t>(got.last_phase)] + via.origin + ": " + got.cause;
}

void read_response(transfer& self, CURLcode code) {
    auto& got = self.current.got;
    got.is_cut = self.current.dropped_bytes > 0;
    if (code == CURLE_WRITE_ERROR && self.current.dropped_bytes > dropped_bytes_max)
        code = CURLE_OK;
    if (code != CURLE_OK) set_failure(got, *self.via, cause_of(self, code));
    // The status counts even if the body cannot be decoded: the server has handled the request.
    if (code != CURLE_OK && code != CURLE_BAD_CONTENT_ENCODING) return;
    const int status = self.info(CURLINFO_RESPONSE_CODE);
    if (status == 407 && self.via->has_proxy()) {
        // A wrong proxy password is not the fault of the request's records.
        got = {.last_phase = phase::connect};
        return set_failure(got, *self.via, "the proxy responded with HTTP 407");
    }
    got.status = status;
    got.retry_after = self.header("Retry-After");
    got.content_type = self.header("Content-Type");
    for (const auto& name : self.what.wanted_headers)
        got.headers.push_back(self.header(name.c_str()));
    // Without a tunnel, the response may be the proxy's own.
    if (status >= 400 && !self.what.to.tls) got.note = through_proxy(*self.via);
}

bool is_redirect(int status) {
    return (status >= 301 && status <= 303) || status == 307 || status == 308;
}

// 301, 302 and 303 turn other requests into a GET.
std::expected<url, std::string> next_target(const transfer& self) {
    if (self.redirects == redirects_max) return std::unexpected("too many redirects");
    const auto& what = self.what;
    const auto location = self.header("Location");
    if (what.method == "GET" || self.current.got.status >= 307)
        return redirected(what.to, location);
    auto to = resolved(what.to, location);
    if (!to) return to;
    return std::unexpected("redirect to " + to->shown() + ", which is not followed for " +
                           what.method);
}

}  // namespace

struct client::state {
    route& route_to(const url& to);
    void send(transfer& self);
    void begin_attempt(transfer& self, attempt next);
    void open_address(transfer& self, std::size_t address);
    void end_attempt(transfer& self, CURLcode code);
    void finish(transfer& self);
    void cancel(transfer& self);
    std::int64_t work();

    client_options options;
    trust_store trust;
    std::map<std::string, route> routes;  // by origin
    std::unique_ptr<CURLM, freed_by<&libcurl_functions::multi_cleanup>> multi{
        libcurl()->multi_init()};
    std::deque<transfer> transfers;
    std::vector<transfer*> active;
    std::vector<transfer*> spare;
    std::vector<answer> arrived;
    std::vector<answer> given;
    std::atomic<bool> is_interrupted = false;
};

route& client::state::route_to(const url& to) {
    const auto [place, is_added] = routes.try_emplace(to.origin());
    auto& via = place->second;
    if (!is_added) return via;
    via.origin = place->first;
    via.proxy = proxy_for(options.proxies, to);
    if (!options.look_up) return via;
    auto entry = to.host + ":" + to.port + ":";
    for (const auto& each : options.look_up(to.host))
        entry += each + ",";
    entry.pop_back();
    append(via.fixed_addresses, entry);
    return via;
}

void client::state::send(transfer& self) {
    const auto& to = self.what.to;
    auto& via = route_to(to);
    if (!via.proxy) {
        self.current = {.got = {.last_phase = phase::connect}};
        set_failure(self.current.got, via, via.proxy.error());
        return finish(self);
    }
    set_route(self, via);
    // libcurl would normalize a path that is a part of CURLOPT_URL.
    const bool is_absolute = via.has_proxy() && !to.tls;
    self.set(CURLOPT_REQUEST_TARGET,
             is_absolute ? (via.origin + to.target).c_str() : to.target.c_str());
    self.request_end_ms = never;
    begin_attempt(self, {.kind = attempt_kind::reuse});
}

void client::state::begin_attempt(transfer& self, attempt next) {
    self.current = std::move(next);
    if (self.current.kind != attempt_kind::open) self.addresses.clear();
    self.error[0] = '\0';
    self.set(CURLOPT_FRESH_CONNECT, self.current.kind == attempt_kind::reuse ? 0L : 1L);
    self.set(CURLOPT_FORBID_REUSE, 0L);
    if (libcurl()->multi_add_handle(multi.get(), self.easy.get()) == CURLM_OK) return;
    self.current.got.failure = self.current.got.cause = "libcurl cannot start the request";
    finish(self);
}

// An address that hangs leaves the others their share of the time.
void client::state::open_address(transfer& self, std::size_t address) {
    const auto now = base::steady_ms();
    const auto share_ms = base::attempt_share_ms(self.connect_end_ms - now, self.addresses_left--);
    begin_attempt(self, {.kind = attempt_kind::open,
                         .address = address % self.addresses.size(),
                         .deadline_ms = now + share_ms,
                         .got = {.last_phase = phase::connect}});
}

void client::state::end_attempt(transfer& self, CURLcode code) {
    const auto& ended = self.current;
    auto& turns = self.via->turns;
    const bool is_open = ended.kind == attempt_kind::open;
    if (!is_open && !self.addresses.empty()) {
        self.via->addresses = self.addresses;
        self.addresses_left = self.addresses.size();
        self.furthest = {};
        self.connect_end_ms = base::steady_ms() + options.connect_ms;
        return open_address(self, turns.next(self.addresses.size()));
    }
    const bool is_late = code == CURLE_OPERATION_TIMEDOUT;
    if (ended.header_bytes > 0) {
        turns.answered(ended.address);
    } else if (ended.got.has_reached) {
        if (is_late || is_open) turns.failed(ended.address);
        const bool is_stale = !is_open && !is_late;
        const bool has_time = is_late && base::steady_ms() < self.request_end_ms;
        if (is_stale || has_time) return begin_attempt(self, {.kind = attempt_kind::look_up});
    } else if (is_open) {
        turns.failed(ended.address);
        read_response(self, code);
        if (ended.got.last_phase > self.furthest.last_phase) self.furthest = ended.got;
        if (self.addresses_left > 0) return open_address(self, ended.address + 1);
        self.current.got = self.furthest;
        return finish(self);
    }
    read_response(self, code);
    if (!options.follows_redirects || !is_redirect(ended.got.status)) return finish(self);
    auto next = next_target(self);
    if (!next) {
        self.current.got.note = next.error();
        return finish(self);
    }
    ++self.redirects;
    self.what.to = std::move(*next);
    send(self);
}

void client::state::finish(transfer& self) {
    auto& got = arrived.emplace_back(std::move(self.current.got));
    got.id = self.what.id;
    got.took_ms = base::steady_ms() - self.began_ms;
    self.what.body.reset();
    std::erase(active, &self);
    spare.push_back(&self);
}

void client::state::cancel(transfer& self) {
    // libcurl would keep an HTTP/2 connection, which may be dead.
    self.set(CURLOPT_FORBID_REUSE, 1L);
    libcurl()->multi_remove_handle(multi.get(), self.easy.get());
}

// Does all that is possible without waiting. Returns the earliest deadline.
std::int64_t client::state::work() {
    int count = 0;
    libcurl()->multi_perform(multi.get(), &count);
    while (const auto* message = libcurl()->multi_info_read(multi.get(), &count)) {
        transfer* self = nullptr;
        libcurl()->easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &self);
        const auto code = message->data.result;
        libcurl()->multi_remove_handle(multi.get(), self->easy.get());
        end_attempt(*self, code);
    }
    const auto now = base::steady_ms();
    auto earliest_ms = never;
    // Backwards, because a transfer that finishes leaves the list.
    for (auto index = active.size(); index-- > 0;) {
        auto& self = *active[index];
        earliest_ms = std::min(earliest_ms, self.current.deadline_ms);
        if (now < self.current.deadline_ms) continue;
        cancel(self);
        end_attempt(self, CURLE_OPERATION_TIMEDOUT);
    }
    return earliest_ms;
}

client::client(std::unique_ptr<state> with) : state_(std::move(with)) {}

client::~client() {
    abandon();
}

std::expected<std::unique_ptr<client>, std::string> client::make(client_options options) {
    if (!libcurl()) return std::unexpected(libcurl().error());
    auto made = std::make_unique<state>();
    if (!made->multi) return std::unexpected("cannot initialize libcurl");
    auto trust = trust_store::open(options);
    if (!trust) return std::unexpected(trust.error());
    made->trust = std::move(*trust);
    made->options = std::move(options);
    libcurl()->multi_setopt(made->multi.get(), CURLMOPT_PIPELINING, long{CURLPIPE_NOTHING});
    libcurl()->multi_setopt(made->multi.get(), CURLMOPT_MAXCONNECTS, kept_connections_max);
    return std::unique_ptr<client>(new client(std::move(made)));
}

void client::start(request what) {
    auto& state = *state_;
    if (state.spare.empty()) {
        state.spare.push_back(&state.transfers.emplace_back());
        set_up(*state.spare.back(), state.options, state.trust);
    }
    auto& self = *state.active.emplace_back(state.spare.back());
    state.spare.pop_back();
    self.what = std::move(what);
    self.redirects = 0;
    self.began_ms = base::steady_ms();
    set_message(self);
    state.send(self);
}

const std::vector<answer>& client::wait(std::int64_t timeout_ms) {
    auto& state = *state_;
    const auto end_ms = base::steady_ms() + std::min<std::int64_t>(timeout_ms, 3'600'000);
    while (true) {
        const auto wake_ms = std::min(state.work(), end_ms);
        const auto now = base::steady_ms();
        if (!state.arrived.empty() || state.is_interrupted || now >= end_ms) break;
        const auto pause_ms = static_cast<int>(std::max<std::int64_t>(wake_ms - now, 0));
        libcurl()->multi_poll(state.multi.get(), nullptr, 0, pause_ms, nullptr);
    }
    state.is_interrupted = false;
    state.given.clear();
    std::swap(state.arrived, state.given);
    return state.given;
}

void client::abandon() {
    while (!state_->active.empty()) {
        state_->cancel(*state_->active.back());
        state_->finish(*state_->active.back());
    }
    state_->arrived.clear();
}

void client::interrupt() {
    state_->is_interrupted = true;
    libcurl()->multi_wakeup(state_->multi.get());
}

}  // namespace weir::connect::http::client
