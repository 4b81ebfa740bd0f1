#include "connect/limits/threads.hpp"

#include <stdexcept>
#include <system_error>

#include "connect/limits/process_limits.hpp"

namespace weir::connect::limits {

std::expected<std::jthread, std::string> try_start_thread(std::function<void()> body) {
    try {
        return std::jthread(std::move(body));
    } catch (const std::system_error&) {
        return std::unexpected(thread_shortage_text());
    }
}

std::jthread start_thread(std::function<void()> body) {
    auto started = try_start_thread(std::move(body));
    if (!started) throw std::runtime_error(started.error());
    return std::move(*started);
}

}  // namespace weir::connect::limits
