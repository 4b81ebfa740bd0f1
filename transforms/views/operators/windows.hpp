// windows: the operators that read the time of an event and give it windows. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

// Reports the time for the watermark.
operator_pointer make_event_time(const operator_setup& setup);
// tumble and hop. They keep nothing: the operators above store their rows by window_end.
operator_pointer make_window(const operator_setup& setup);
// Keeps the events of a session until it closes.
operator_pointer make_session(const operator_setup& setup);

}  // namespace weir::transforms::views
