#include "broker/io/asio/resolver.hpp"

#include <netdb.h>

#include <array>
#include <mutex>
#include <system_error>
#include <thread>

#include "base/log.hpp"
#include "broker/io/condition.hpp"

namespace weir::broker::io {
namespace {

std::vector<std::string> addresses_of(const std::string& host) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    std::vector<std::string> addresses;
    if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return addresses;
    for (const auto* each = found; each != nullptr; each = each->ai_next) {
        std::array<char, NI_MAXHOST> text{};
        const int error = ::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), text.size(),
                                        nullptr, 0, NI_NUMERICHOST);
        if (error == 0) addresses.emplace_back(text.data());
    }
    ::freeaddrinfo(found);
    return addresses;
}

}  // namespace

// A thread may outlive the resolver and its shard.
struct resolver::mailbox {
    std::mutex mutex;
    shard* home = nullptr;
};

struct resolver::lookup {
    explicit lookup(shard& home) : done(home) {}
    std::optional<std::vector<std::string>> addresses;
    condition done;
};

resolver::resolver(shard& home) : home_(home), mailbox_(std::make_shared<mailbox>()) {
    mailbox_->home = &home;
}

resolver::~resolver() {
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->home = nullptr;
}

task<std::optional<std::vector<std::string>>> resolver::resolve(std::string host,
                                                                time_point deadline) {
    auto& running = lookups_[host];
    if (!running || running->addresses) {
        running = std::make_shared<lookup>(home_);
        auto look_up = [host, to = mailbox_, into = std::weak_ptr(running)] {
            auto found = addresses_of(host);
            const std::lock_guard lock(to->mutex);
            if (to->home == nullptr) return;
            to->home->post([into, found = std::move(found)] {
                const auto waiting = into.lock();
                if (!waiting) return;
                waiting->addresses = found;
                waiting->done.notify_all();
            });
        };
        try {
            std::thread(std::move(look_up)).detach();
        } catch (const std::system_error& error) {
            // Callers retry, as after any other failed lookup.
            base::log_warn("cannot start a thread to resolve {}: {}", host, error.what());
            running->addresses.emplace();
            co_return running->addresses;
        }
    }
    const auto mine = running;
    (void)co_await mine->done.wait_until(deadline);
    co_return mine->addresses;
}

}  // namespace weir::broker::io
