#include "transforms/sql/syntax/stack_room.hpp"

#include <pthread.h>

#include <cstdint>

namespace weir::transforms::sql {
namespace {

std::uintptr_t stack_end() {
    pthread_attr_t attributes;
    if (pthread_getattr_np(pthread_self(), &attributes) != 0) return 0;
    void* lowest = nullptr;
    std::size_t size = 0;
    (void)pthread_attr_getstack(&attributes, &lowest, &size);
    pthread_attr_destroy(&attributes);
    return reinterpret_cast<std::uintptr_t>(lowest);
}

}  // namespace

std::size_t stack_room_bytes() {
    constexpr std::size_t reserve_bytes = std::size_t{64} << 10;
    thread_local const auto end = stack_end() + reserve_bytes;
    const auto here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    return here > end ? here - end : 0;
}

}  // namespace weir::transforms::sql
