#include "base/tls/session.hpp"

#include <algorithm>
#include <utility>

#include "base/ensure.hpp"
#include "base/tls/context.hpp"
#include "base/tls/diagnosis.hpp"

namespace weir::base::tls {
namespace {

constexpr std::size_t record_size = SSL3_RT_MAX_PLAIN_LENGTH;
constexpr std::size_t idle_buffer_size = 4096;
constexpr std::size_t busy_buffer_size = std::size_t{120} << 10U;

// Empties a buffer, and frees it if it is large.
void release(std::string& buffer) {
    buffer.clear();
    if (buffer.capacity() > idle_buffer_size) std::string().swap(buffer);
}

// The ciphertext between OpenSSL and the driver.
struct wire {
    std::unique_ptr<std::byte[]> input;
    std::size_t input_capacity = 0;
    bytes_view unread;
    bool is_busy = false;  // the last receive filled the buffer, so more input is likely
    std::string queued;    // OpenSSL appends here, so that `sending` never moves
    std::string sending;
    std::size_t sent_size = 0;
};

int read_wire(BIO* bio, char* into, std::size_t size, std::size_t* done) {
    auto& unread = static_cast<wire*>(BIO_get_data(bio))->unread;
    BIO_clear_retry_flags(bio);
    *done = std::min(size, unread.size());
    if (*done == 0) {
        BIO_set_retry_read(bio);
        return 0;
    }
    std::memcpy(into, unread.data(), *done);
    unread = unread.subspan(*done);
    return 1;
}

int write_wire(BIO* bio, const char* from, std::size_t size, std::size_t* done) {
    auto& queued = static_cast<wire*>(BIO_get_data(bio))->queued;
    if (size >= record_size) queued.reserve(busy_buffer_size);
    queued.append(from, size);
    *done = size;
    return 1;
}

const BIO_METHOD* wire_method() {
    static const auto* const method = [] {
        auto* made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "wire");
        BIO_meth_set_read_ex(made, read_wire);
        BIO_meth_set_write_ex(made, write_wire);
        BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) {
            return command == BIO_CTRL_FLUSH ? 1L : 0L;
        });
        return made;
    }();
    return method;
}

}  // namespace

struct session::state : wire {
    owned<SSL, SSL_free> native;
    std::string partial_record;  // plaintext
    std::optional<failure> failed;
    std::size_t provoked_size = 0;  // output that reading has caused since the last send
    bool has_input = false;

    // A peer that has ended its side may still read.
    bool can_write() const { return !failed || failed->code == errc::closed; }

    void note_error(int result) {
        if (SSL_get_error(native.get(), result) == SSL_ERROR_WANT_READ) return;
        auto reason = diagnose(native.get());
        if (can_write()) failed = std::move(reason);
    }

    void encrypt(std::string_view plain) {
        if (plain.empty() || !can_write()) return;
        std::size_t size = 0;
        if (SSL_write_ex(native.get(), plain.data(), plain.size(), &size) == 1) return;
        failed = diagnose(native.get());
        failed->code = errc::protocol;
    }

    void end_record() {
        encrypt(partial_record);
        release(partial_record);
    }
};

session::session(const context& from, const std::string& host) : state_(std::make_unique<state>()) {
    state_->native.reset(from.open_session(host));
    auto* bio = BIO_new(wire_method());
    ensure(bio != nullptr);
    BIO_set_data(bio, static_cast<wire*>(state_.get()));
    SSL_set_bio(state_->native.get(), bio, bio);
    record_rejected_certificate(state_->native.get(), state_->failed);
}

session::~session() = default;

mutable_bytes session::input_space() {
    auto& in = *state_;
    const auto kept = in.unread.size();
    const auto capacity = kept + (in.is_busy ? busy_buffer_size : idle_buffer_size);
    if (capacity != in.input_capacity || kept > 0) {
        auto buffer = std::make_unique_for_overwrite<std::byte[]>(capacity);
        std::ranges::copy(in.unread, buffer.get());
        in.input = std::move(buffer);
        in.input_capacity = capacity;
    }
    in.unread = {in.input.get(), kept};
    return {in.input.get() + kept, capacity - kept};
}

void session::received(std::size_t size) {
    auto& in = *state_;
    in.unread = {in.unread.data(), in.unread.size() + size};
    in.is_busy = in.unread.data() + in.unread.size() == in.input.get() + in.input_capacity;
    if (size == 0 || std::exchange(in.has_input, true)) return;
    // A Java client without TLS would take an alert for the size of a response (KAFKA-4090).
    const auto type = static_cast<int>(in.unread.front());
    if (type != SSL3_RT_HANDSHAKE && type != SSL3_RT_ALERT)
        in.failed = failure{errc::not_tls, "does not use TLS"};
}

bytes_view session::output() {
    auto& in = *state_;
    if (in.sending.empty()) {
        in.end_record();
        in.sending.swap(in.queued);
        in.provoked_size = 0;
    }
    return as_bytes(in.sending).subspan(in.sent_size);
}

void session::sent(std::size_t size) {
    auto& in = *state_;
    in.sent_size += size;
    if (in.sent_size < in.sending.size()) return;
    in.sent_size = 0;
    release(in.sending);
}

std::expected<bool, failure> session::handshake() {
    auto& in = *state_;
    if (!in.failed) {
        ERR_clear_error();
        const int result = SSL_do_handshake(in.native.get());
        if (result == 1) return true;
        in.note_error(result);
    }
    if (in.failed) return std::unexpected(*in.failed);
    return false;
}

std::expected<std::size_t, failure> session::read(mutable_bytes into) {
    auto& in = *state_;
    const auto queued_before = in.queued.size();
    std::size_t done = 0;
    while (done < into.size() && !in.failed) {
        if (in.unread.empty() && SSL_pending(in.native.get()) == 0) break;
        if (ERR_peek_error() != 0) ERR_clear_error();
        std::size_t size = 0;
        if (SSL_read_ex(in.native.get(), &into[done], into.size() - done, &size) != 1) {
            in.note_error(0);
            break;
        }
        done += size;
    }
    // Each refused renegotiation adds an alert, which the peer need not read.
    in.provoked_size += in.queued.size() - queued_before;
    if (in.provoked_size > record_size && !in.failed)
        in.failed = failure{errc::protocol, "sent too many TLS control messages"};
    if (done == 0 && in.failed) return std::unexpected(*in.failed);
    return done;
}

std::expected<void, failure> session::write(bytes_view plain) {
    auto& in = *state_;
    auto rest = as_text(plain);
    if (!in.partial_record.empty()) {
        const auto filler = rest.substr(0, record_size - in.partial_record.size());
        in.partial_record += filler;
        rest.remove_prefix(filler.size());
        if (in.partial_record.size() == record_size) in.end_record();
    }
    const auto whole_size = rest.size() - rest.size() % record_size;
    in.encrypt(rest.substr(0, whole_size));
    in.partial_record += rest.substr(whole_size);
    if (in.failed && !in.can_write()) return std::unexpected(*in.failed);
    return {};
}

void session::end_writing() {
    auto& in = *state_;
    auto* native = in.native.get();
    in.end_record();
    if (!in.can_write() || SSL_is_init_finished(native) != 1) return;
    if ((SSL_get_shutdown(native) & SSL_SENT_SHUTDOWN) == 0) SSL_shutdown(native);
    ERR_clear_error();
}

std::optional<std::string> session::peer_subject() const {
    const auto* native = state_->native.get();
    const auto* certificate = SSL_get0_peer_certificate(native);
    // Only the end of the handshake proves that the peer has the certificate's key.
    if (certificate == nullptr || SSL_is_init_finished(native) != 1) return std::nullopt;
    if (SSL_get_verify_result(native) != X509_V_OK) return std::nullopt;
    return describe(certificate).subject;
}

std::optional<failure> try_handshake(const context& client, const context& server,
                                     const std::string& host) {
    session connecting(client, host);
    session accepting(server);
    for (auto *from = &connecting, *to = &accepting;; std::swap(from, to)) {
        if (auto step = from->handshake(); !step) return std::move(step.error());
        if (from->output().empty()) return std::nullopt;
        for (auto data = from->output(); !data.empty(); data = from->output()) {
            const auto space = to->input_space();
            const auto size = std::min(data.size(), space.size());
            std::memcpy(space.data(), data.data(), size);
            to->received(size);
            from->sent(size);
        }
    }
}

}  // namespace weir::base::tls
