// Makes one allocation of a process throw std::bad_alloc. Loaded with LD_PRELOAD.
//
// ALLOCATION_CONTROL names a file of two native 64-bit integers, which the test changes in place.
// The first counts allocations down, and the one that takes it to zero fails. The second selects
// the threads that count: 0 for the worker's and the HTTP server's, 1 for the broker's.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <string_view>

namespace {

struct control {
    std::atomic<std::int64_t> allocations_left;
    std::atomic<std::int64_t> selects_broker;
};

control& map_control() {
    const char* path = std::getenv("ALLOCATION_CONTROL");
    const int file = path == nullptr ? -1 : ::open(path, O_RDWR | O_CLOEXEC);
    void* mapped = ::mmap(nullptr, sizeof(control), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) std::abort();
    return *static_cast<control*>(mapped);
}

// The broker names its threads; the others keep the name of the program.
bool is_broker_thread() {
    std::array<char, 16> name{};
    (void)::prctl(PR_GET_NAME, name.data());
    return std::string_view(name.data()) != "weir";
}

bool fails() {
    static control& shared = map_control();
    if (shared.allocations_left <= 0) return false;
    return is_broker_thread() == (shared.selects_broker != 0) && --shared.allocations_left == 0;
}

}  // namespace

// The standard library's operator delete calls free().
// NOLINTNEXTLINE(misc-new-delete-overloads,cert-dcl54-cpp)
void* operator new(std::size_t size) {
    void* memory = fails() ? nullptr : std::malloc(size == 0 ? 1 : size);
    if (memory == nullptr) throw std::bad_alloc();
    return memory;
}
