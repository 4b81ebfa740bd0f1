// host_settings: the list settings that the host adds to a component's own for one call. A host of
// an earlier release omits them.
#pragma once

namespace weir::sdk {

// In offsets() of a source: present if the reset is part of `weir reset`.
inline constexpr const char* reset_setting = "weir.reset";
// In deleted() of a source that has set slot.drop_on_delete: its stored positions, each as a
// partition and then its offset.
inline constexpr const char* positions_setting = "weir.positions";

}  // namespace weir::sdk
