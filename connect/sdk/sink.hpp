// sink: the base class of a sink's tasks. The host calls one function at a time; only
// request_stop() may come from another thread.
#pragma once

#include <memory>
#include <span>

#include "connect/sdk/change.hpp"
#include "connect/sdk/host.hpp"
#include "connect/sdk/settings.hpp"
#include "connect/sdk/verifier.hpp"

namespace weir::sdk {

// Empty with a host of an earlier release.
inline std::span<const weir_text> unfinished_topics(const weir_cut& cut) {
    if (cut.size <= offsetof(weir_cut, unfinished_count)) return {};
    return {cut.unfinished, static_cast<std::size_t>(cut.unfinished_count)};
}

class sink {
  public:
    virtual ~sink() = default;
    virtual outcome open(std::span<const weir_partition> partitions) {
        (void)partitions;
        return ok();
    }
    virtual outcome close(std::span<const weir_partition> partitions) {
        (void)partitions;
        return ok();
    }
    // Writes records and reports on each in `results`, which is preset to WEIR_OK. An outcome other
    // than ok means that no record was accepted. An idle task is called without records about once
    // a second.
    virtual outcome put(std::span<const weir_record> records, std::span<weir_result> results) = 0;
    // Lowers each offset to the first record that is not yet durable. By default, all records that
    // put() accepted are committed.
    virtual outcome committable(std::span<weir_partition> partitions) {
        (void)partitions;
        return ok();
    }
    // Makes buffered records durable.
    virtual outcome flush() { return ok(); }
    // With weir_sink_wish.cuts: replaces each offset, which is the partition's first, with the
    // offset to read from, or with -1 for the option `start`.
    virtual outcome resume(std::span<weir_partition> partitions) {
        (void)partitions;
        return fatal("a sink that follows cuts must implement resume()");
    }
    // With weir_sink_wish.cuts: commits all that put() accepted, together with the cut.
    virtual outcome commit(const weir_cut& cut) {
        (void)cut;
        return fatal("a sink that follows cuts must implement commit()");
    }
    // Asks a running call to return soon. Any thread may call this at any time.
    virtual void request_stop() {}
};

namespace detail {

// Sink has static functions:
//   outcome create(host, settings, weir_sink_wish&, std::unique_ptr<sink>& task)
//   void check(settings, bool reach, problems&)                                     optional
//   outcome verify(settings, verifier)                                              optional
//   outcome set_offsets(host, settings, std::span<const weir_partition>)            optional
template <class Sink>
struct sink_functions {
    static void check(const weir_settings* given, uint8_t reach, weir_problem_function report,
                      void* context) {
        if constexpr (requires(problems& into) { Sink::check(settings(*given), true, into); }) {
            (void)guarded(nullptr, [&] {
                problems into(report, context);
                Sink::check(settings(*given), reach != 0, into);
                return ok();
            });
        }
    }
    static weir_status create(const weir_host* from, const weir_settings* given, void** task,
                              weir_sink_wish* wish, weir_error* error) {
        return guarded(error, [&] {
            std::unique_ptr<sink> made;
            // The structure of an older host ends before `cuts` or `keeps_records`.
            constexpr auto cuts_end = offsetof(weir_sink_wish, keeps_records);
            const auto size = wish->size < cuts_end
                                  ? offsetof(weir_sink_wish, cuts)
                                  : std::min<std::size_t>(wish->size, sizeof(*wish));
            weir_sink_wish whole = {};
            std::memcpy(&whole, wish, size);
            auto ended = Sink::create(host(from), settings(*given), whole, made);
            std::memcpy(wish, &whole, size);
            if (whole.cuts != 0 && size < cuts_end)
                return fatal("this sink needs a newer version of Weir");
            if (ended.is_ok()) *task = made.release();
            return ended;
        });
    }
    static weir_status open(void* task, const weir_partition* partitions, uint64_t count,
                            weir_error* error) {
        return guarded(error, [&] {
            return static_cast<sink*>(task)->open({partitions, static_cast<std::size_t>(count)});
        });
    }
    static weir_status close(void* task, const weir_partition* partitions, uint64_t count,
                             weir_error* error) {
        return guarded(error, [&] {
            return static_cast<sink*>(task)->close({partitions, static_cast<std::size_t>(count)});
        });
    }
    static weir_status put(void* task, const weir_record* records, uint64_t count,
                           weir_result* results, weir_error* error) {
        return guarded(error, [&] {
            const auto size = static_cast<std::size_t>(count);
            return static_cast<sink*>(task)->put({records, size}, {results, size});
        });
    }
    static weir_status committable(void* task, weir_partition* partitions, uint64_t count,
                                   weir_error* error) {
        return guarded(error, [&] {
            return static_cast<sink*>(task)->committable(
                {partitions, static_cast<std::size_t>(count)});
        });
    }
    static weir_status flush(void* task, weir_error* error) {
        return guarded(error, [&] { return static_cast<sink*>(task)->flush(); });
    }
    static weir_status resume(void* task, weir_partition* partitions, uint64_t count,
                              weir_error* error) {
        return guarded(error, [&] {
            return static_cast<sink*>(task)->resume({partitions, static_cast<std::size_t>(count)});
        });
    }
    static weir_status commit(void* task, const weir_cut* cut, weir_error* error) {
        return guarded(error, [&] { return static_cast<sink*>(task)->commit(*cut); });
    }
    static void request_stop(void* task) { static_cast<sink*>(task)->request_stop(); }
    static void destroy(void* task) {
        (void)guarded(nullptr, [&] {
            delete static_cast<sink*>(task);
            return ok();
        });
    }
    static weir_status created(const weir_host* from, const weir_settings* now, weir_error* error) {
        return guarded(error, [&] {
            if constexpr (requires { Sink::created(host(from), settings(*now)); })
                return Sink::created(host(from), settings(*now));
            return ok();
        });
    }
    static weir_status updated(const weir_host* from, const weir_settings* before,
                               const weir_settings* now, weir_error* error) {
        return guarded(error, [&] {
            if constexpr (requires {
                              Sink::updated(host(from), settings(*before), settings(*now));
                          })
                return Sink::updated(host(from), settings(*before), settings(*now));
            return ok();
        });
    }
    static weir_status deleted(const weir_host* from, const weir_settings* before,
                               weir_error* error) {
        return guarded(error, [&] {
            if constexpr (requires { Sink::deleted(host(from), settings(*before)); })
                return Sink::deleted(host(from), settings(*before));
            return ok();
        });
    }
    static constexpr decltype(weir_sink::verify) verify() {
        if constexpr (requires { &Sink::verify; }) {
            return [](const weir_settings* given, const weir_verifier* with, weir_error* error) {
                return guarded(error,
                               [&] { return Sink::verify(settings(*given), verifier(*with)); });
            };
        }
        return nullptr;
    }
    static constexpr decltype(weir_sink::set_offsets) set_offsets() {
        if constexpr (requires { &Sink::set_offsets; }) {
            return [](const weir_host* from, const weir_settings* given,
                      const weir_partition* partitions, uint64_t count, weir_error* error) {
                return guarded(error, [&] {
                    return Sink::set_offsets(host(from), settings(*given), {partitions, count});
                });
            };
        }
        return nullptr;
    }

    static constexpr weir_sink table = {sizeof(weir_sink),
                                        0,
                                        check,
                                        create,
                                        open,
                                        close,
                                        put,
                                        committable,
                                        flush,
                                        request_stop,
                                        destroy,
                                        created,
                                        updated,
                                        deleted,
                                        resume,
                                        commit,
                                        verify(),
                                        set_offsets(),
                                        plan_function<Sink>(),
                                        reset_function<Sink>()};
};

}  // namespace detail
}  // namespace weir::sdk
