// host: logging, metrics and problem reports for a connector's task. Thread safe.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "connect/sdk/outcome.hpp"

namespace weir::sdk {

class host {
  public:
    using labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

    host() = default;
    explicit host(const weir_host* from) : from_(from) {}

    void debug(std::string_view line) const { log(WEIR_LOG_DEBUG, line); }
    void info(std::string_view line) const { log(WEIR_LOG_INFO, line); }
    void warn(std::string_view line) const { log(WEIR_LOG_WARN, line); }
    void error(std::string_view line) const { log(WEIR_LOG_ERROR, line); }

    // Sets a counter's total or a gauge's value. Do not use file names or record keys as labels:
    // each label value creates a time series.
    void counter(std::string_view name, std::string_view help, double total, labels of = {}) const {
        sample(name, help, total, of, true);
    }
    void gauge(std::string_view name, std::string_view help, double value, labels of = {}) const {
        sample(name, help, value, of, false);
    }

    // Reports a failed attempt that the task retries itself, without returning to the host.
    void retrying(std::string_view reason) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, retrying)) return;
        if (from_->retrying != nullptr) from_->retrying(from_->context, text(reason));
    }
    // Reports a lasting problem with a part of the work. An empty reason clears it.
    void set_problem(std::string_view reason) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, set_problem)) return;
        if (from_->set_problem != nullptr) from_->set_problem(from_->context, text(reason));
    }
    // Within put() of a sink that follows cuts: whether the topic of the record at `index` may have
    // been loading when the record was written.
    bool is_loading(std::size_t index) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, is_loading)) return false;
        return from_->is_loading != nullptr && from_->is_loading(from_->context, index) != 0;
    }
    // Within put(): the topic from which the record at `index` was read, before any router.
    std::string_view input_topic(const weir_record& record, std::size_t index) const {
        weir_text input = {};
        const bool has_field = from_ != nullptr && from_->size > offsetof(weir_host, input_topic);
        if (has_field && from_->input_topic != nullptr)
            input = from_->input_topic(from_->context, index);
        return view(input.size > 0 ? input : record.topic);
    }
    // The bytes that a batch or write buffer should hold at most; ask in each poll() or put().
    std::size_t batch_bytes_max() const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, batch_bytes_max))
            return SIZE_MAX;
        return from_->batch_bytes_max != nullptr ? from_->batch_bytes_max(from_->context)
                                                 : SIZE_MAX;
    }
    // For a source: whether a copy gets the topic's rows without its definition events.
    bool loses_definitions(std::string_view topic) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, loses_definitions)) return false;
        return from_->loses_definitions != nullptr &&
               from_->loses_definitions(from_->context, text(topic)) != 0;
    }
    // For a source: whether stateful SQL reads the topic as a table.
    bool has_view(std::string_view topic) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, has_view)) return false;
        return from_->has_view != nullptr && from_->has_view(from_->context, text(topic)) != 0;
    }
    // For a sink: what its steps do to a field that it has written. An empty topic is any input.
    weir_field_hiding hiding_of(std::string_view topic, std::string_view field) const {
        const bool has_field = from_ != nullptr && from_->size > offsetof(weir_host, hiding_of);
        if (!has_field || from_->hiding_of == nullptr) return WEIR_FIELD_CLEAR;
        return static_cast<weir_field_hiding>(
            from_->hiding_of(from_->context, text(topic), text(field)));
    }
    // For a sink whose records have lost the field: whether it may have been excluded on their way.
    bool may_exclude(std::string_view topic, std::string_view field) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, may_exclude)) return false;
        return from_->may_exclude != nullptr &&
               from_->may_exclude(from_->context, text(topic), text(field)) != 0;
    }
    // For a sink: whether the pipeline may change this field of a row, but not of its key.
    bool may_change(std::string_view topic, std::string_view field) const {
        if (from_ == nullptr || from_->size <= offsetof(weir_host, may_change)) return false;
        return from_->may_change != nullptr &&
               from_->may_change(from_->context, text(topic), text(field)) != 0;
    }

  private:
    void log(uint32_t level, std::string_view line) const {
        if (from_ != nullptr) from_->log(from_->context, level, text(line));
    }
    void sample(std::string_view name, std::string_view help, double value, labels of,
                bool counter) const {
        if (from_ == nullptr) return;
        weir_parameter pairs[8];
        uint32_t count = 0;
        for (const auto& [key, label] : of) {
            if (count < 8) pairs[count++] = {text(key), text(label)};
        }
        const weir_metric out = {sizeof(weir_metric),
                                 static_cast<uint8_t>(counter ? 1 : 0),
                                 0,
                                 {},
                                 text(name),
                                 text(help),
                                 pairs,
                                 count,
                                 0,
                                 value};
        from_->metric(from_->context, &out);
    }

    const weir_host* from_ = nullptr;
};

}  // namespace weir::sdk
