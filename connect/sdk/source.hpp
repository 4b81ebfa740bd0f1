// source: the base class of a source's tasks. The host calls one function at a time; only
// request_stop() may come from another thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "connect/sdk/change.hpp"
#include "connect/sdk/host.hpp"
#include "connect/sdk/settings.hpp"
#include "connect/sdk/verifier.hpp"

namespace weir::sdk {

// The result of poll(). Its data must stay valid until the task's next call.
struct source_batch {
    std::span<const weir_record> records;
    // Committed when all records up to and including this batch are durable.
    std::span<const weir_position> positions;
    bool open = false;     // do not commit: the source transaction continues in the next batch
    bool drained = false;  // nothing more at the moment: commit now
    bool cuts = false;
    std::span<const std::string> loading;
    std::span<const std::string> topics;
    bool wakes = false;  // the next poll() returns as soon as it has input or is asked to stop

    // Makes the host write cuts, and lists the topics whose existing rows are incomplete after this
    // batch. A source that captures a database calls it for every batch.
    void set_loading(std::span<const std::string> names) {
        cuts = true;
        loading = names;
    }
    // The host creates these topics after it has committed this batch.
    void create_topics(std::span<const std::string> names) { topics = names; }
};

namespace detail {
template <class Source>
struct source_functions;
}

class source {
  public:
    virtual ~source() = default;
    // Returns as soon as records are available, or after `timeout`.
    virtual outcome poll(std::chrono::milliseconds timeout, source_batch& into) = 0;
    // The first `batches` batches are durable, with their positions.
    virtual outcome committed(std::uint64_t batches) {
        (void)batches;
        return ok();
    }
    // Asks a running poll() to return soon. Any thread may call this at any time.
    virtual void request_stop() {}

  private:
    template <class Source>
    friend struct detail::source_functions;

    void pass_topics(const source_batch& from, weir_batch& batch) {
        if (batch.size < offsetof(weir_batch, topic_count) + sizeof(batch.topic_count)) return;
        batch_topics_.resize(from.loading.size() + from.topics.size());
        auto* rest = std::ranges::transform(from.loading, batch_topics_.data(), text).out;
        std::ranges::transform(from.topics, rest, text);
        if (from.cuts) batch.flags |= WEIR_BATCH_CUTS;
        batch.loading = batch_topics_.data();
        batch.loading_count = from.loading.size();
        batch.topics = rest;
        batch.topic_count = from.topics.size();
    }

    std::vector<weir_text> batch_topics_;
};

// See weir_source.offsets.
class offsets_request {
  public:
    explicit offsets_request(const weir_offsets_request& from) : from_(&from) {}

    std::uint32_t action() const { return from_->action; }
    std::span<const weir_position> stored() const { return {from_->stored, from_->stored_count}; }
    std::span<const weir_position> wanted() const { return {from_->wanted, from_->wanted_count}; }
    // An empty offset deletes the position.
    void put(std::string_view partition, std::string_view offset) const {
        const weir_position position = {text(partition), text(offset)};
        from_->put(from_->context, &position);
    }

  private:
    const weir_offsets_request* from_;
};

// A record without key or headers, for the topic in the pipeline file.
inline weir_record make_record(weir_value value, std::int64_t timestamp_ms = -1) {
    weir_record out = {};
    out.partition = -1;
    out.offset = -1;
    out.timestamp_ms = timestamp_ms;
    out.value = value;
    return out;
}

namespace detail {

// Source has static functions:
//   outcome create(host, settings, std::span<const weir_position>, std::unique_ptr<source>& task)
//   void check(settings, bool reach, problems&)                                     optional
//   outcome serve_offsets(host, settings, offsets_request)                          optional
//   outcome open_tables(settings, settings of the sink, verifier,
//                       std::unique_ptr<table_provider>&)                           optional
// Its task may have this member; see weir_source.snapshot:
//   outcome serve_snapshot(std::string_view request, std::string_view& progress)
template <class Source>
struct source_functions {
    static void check(const weir_settings* given, uint8_t reach, weir_problem_function report,
                      void* context) {
        if constexpr (requires(problems& into) { Source::check(settings(*given), true, into); }) {
            (void)guarded(nullptr, [&] {
                problems into(report, context);
                Source::check(settings(*given), reach != 0, into);
                return ok();
            });
        }
    }
    static weir_status create(const weir_host* from, const weir_settings* given,
                              const weir_position* positions, uint64_t count, void** task,
                              weir_error* error) {
        return guarded(error, [&] {
            std::unique_ptr<source> made;
            auto ended =
                Source::create(host(from), settings(*given),
                               std::span(positions, static_cast<std::size_t>(count)), made);
            if (ended.is_ok()) *task = made.release();
            return ended;
        });
    }
    static weir_status poll(void* task, uint32_t timeout_ms, weir_batch* batch, weir_error* error) {
        return guarded(error, [&] {
            source_batch out;
            auto ended =
                static_cast<source*>(task)->poll(std::chrono::milliseconds(timeout_ms), out);
            batch->flags = (out.open ? uint32_t{WEIR_BATCH_OPEN} : 0U) |
                           (out.drained ? uint32_t{WEIR_BATCH_DRAINED} : 0U) |
                           (out.wakes ? uint32_t{WEIR_BATCH_WAKES} : 0U);
            batch->records = out.records.data();
            batch->record_count = static_cast<uint32_t>(out.records.size());
            batch->positions = out.positions.data();
            batch->position_count = static_cast<uint32_t>(out.positions.size());
            static_cast<source*>(task)->pass_topics(out, *batch);
            return ended;
        });
    }
    static weir_status committed(void* task, uint64_t batches, weir_error* error) {
        return guarded(error, [&] { return static_cast<source*>(task)->committed(batches); });
    }
    static void request_stop(void* task) { static_cast<source*>(task)->request_stop(); }
    static void destroy(void* task) {
        (void)guarded(nullptr, [&] {
            delete static_cast<source*>(task);
            return ok();
        });
    }
    static weir_status created(const weir_host* from, const weir_settings* now, weir_error* error) {
        return guarded(error, [&] {
            if constexpr (requires { Source::created(host(from), settings(*now)); })
                return Source::created(host(from), settings(*now));
            return ok();
        });
    }
    static weir_status updated(const weir_host* from, const weir_settings* before,
                               const weir_settings* now, weir_error* error) {
        return guarded(error, [&] {
            if constexpr (requires {
                              Source::updated(host(from), settings(*before), settings(*now));
                          })
                return Source::updated(host(from), settings(*before), settings(*now));
            return ok();
        });
    }
    static weir_status deleted(const weir_host* from, const weir_settings* before,
                               weir_error* error) {
        return guarded(error, [&] {
            if constexpr (requires { Source::deleted(host(from), settings(*before)); })
                return Source::deleted(host(from), settings(*before));
            return ok();
        });
    }
    static constexpr decltype(weir_source::snapshot) snapshot() {
        if constexpr (requires { &Source::serve_snapshot; }) {
            return [](void* task, weir_text request, weir_text* progress, weir_error* error) {
                return guarded(error, [&] {
                    auto* self = static_cast<Source*>(static_cast<source*>(task));
                    std::string_view answer;
                    auto ended = self->serve_snapshot(view(request), answer);
                    *progress = text(answer);
                    return ended;
                });
            };
        }
        return nullptr;
    }
    static constexpr decltype(weir_source::offsets) offsets() {
        if constexpr (requires { &Source::serve_offsets; }) {
            return [](const weir_host* from, const weir_settings* given,
                      const weir_offsets_request* request, weir_error* error) {
                return guarded(error, [&] {
                    return Source::serve_offsets(host(from), settings(*given),
                                                 offsets_request(*request));
                });
            };
        }
        return nullptr;
    }
    static constexpr decltype(weir_source::open_tables) open_tables() {
        if constexpr (requires { &Source::open_tables; }) {
            return [](const weir_settings* given, const weir_settings* sink,
                      const weir_verifier* with, weir_table_reader* reader, weir_error* error) {
                return guarded(error, [&] {
                    std::unique_ptr<table_provider> made;
                    auto ended = Source::open_tables(settings(*given), settings(*sink),
                                                     verifier(*with), made);
                    if (ended.is_ok()) give_tables(std::move(made), *reader);
                    return ended;
                });
            };
        }
        return nullptr;
    }

    static constexpr weir_source table = {sizeof(weir_source),
                                          0,
                                          check,
                                          create,
                                          poll,
                                          committed,
                                          request_stop,
                                          destroy,
                                          created,
                                          updated,
                                          deleted,
                                          snapshot(),
                                          offsets(),
                                          plan_function<Source>(),
                                          reset_function<Source>(),
                                          open_tables()};
};

}  // namespace detail
}  // namespace weir::sdk
