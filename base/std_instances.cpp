// Defines the template instances that the header declares for all other units.
#define WEIR_INSTANCE template
#include "base/std_instances.hpp"

// With other releases, each unit has its own copies, and the linker keeps the first. These come
// first, because the copies of cold units are slow (weir_prefer_optimized_instances in CMake).
#if _GLIBCXX_RELEASE != 12
template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::byte>;
template class std::vector<char>;
template void std::__detail::__to_chars_10_impl(char*, unsigned, unsigned) noexcept;
template void std::__detail::__to_chars_10_impl(char*, unsigned, unsigned long) noexcept;
#endif
