// process: what the verbs that serve set up for the whole process.
#pragma once

#include <csignal>
#include <string>

namespace weir::cli {

// Partitions and connections need descriptors: the soft limit goes up to the hard one.
void raise_descriptor_limit();
// Recent kernels size a process's table of waiting threads by its cores, which makes every wakeup
// slow when there are hundreds of tasks. Call it before threads start.
void enlarge_futex_table();

// `level` as weir.log.level has it.
void configure_logging(const std::string& level, bool json);

// An exception that nothing catches is logged with the name of its thread before the process
// aborts. The state that it interrupted cannot be trusted, and a restart recovers from the logs.
void log_fatal_exceptions();

// SIGINT, SIGTERM and SIGHUP: blocked in every thread from now on, so that only
// sigwait sees them. SIGPIPE and SIGXFSZ are ignored, so that the write returns an error instead.
sigset_t block_signals();

// Whether SIGINT or SIGTERM has arrived while it was blocked.
bool is_stop_pending();

// From now on SIGINT and SIGTERM end the process at once, whatever it does.
void end_at_next_signal();

}  // namespace weir::cli
