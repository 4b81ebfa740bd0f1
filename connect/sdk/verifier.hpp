// verifier: the limits and host services of a sink's verify(); see weir_verifier.
#pragma once

#include <chrono>
#include <cstddef>
#include <span>
#include <vector>

#include "connect/sdk/table_reader.hpp"

namespace weir::sdk {

class verifier {
  public:
    explicit verifier(const weir_verifier& from) : from_(&from) {}

    std::chrono::milliseconds wait_max() const { return std::chrono::milliseconds(from_->wait_ms); }
    std::uint64_t rows_max() const { return from_->rows_max; }

    void report(std::string_view finding) const { from_->report(from_->context, text(finding)); }
    outcome mark_input() const {
        weir_error error = {sizeof(weir_error), 0, {}};
        const auto status = from_->mark_input(from_->context, &error);
        return {status, std::string(error.text, error.text_size)};
    }
    outcome reached_mark(std::span<const weir_partition> next) const {
        weir_error error = {sizeof(weir_error), 0, {}};
        const auto status = from_->reached_mark(from_->context, next.data(), next.size(), &error);
        return {status, std::string(error.text, error.text_size)};
    }
    std::span<const weir_position> read_positions(std::string_view source) const {
        const weir_position* first = nullptr;
        const auto count = from_->read_positions(from_->context, text(source), &first);
        return {first, static_cast<std::size_t>(count)};
    }
    outcome open_tables(std::vector<table_reader>& into) const {
        if (from_->size <= offsetof(weir_verifier, open_tables))
            return fatal("this release of Weir cannot read the tables of a source");
        weir_error error = {sizeof(weir_error), 0, {}};
        const weir_table_reader* const* readers = nullptr;
        std::uint64_t count = 0;
        const auto status = from_->open_tables(from_->context, &readers, &count, &error);
        for (std::uint64_t index = 0; index < count; ++index)
            into.emplace_back(*readers[index]);
        return {status, std::string(error.text, error.text_size)};
    }

  private:
    const weir_verifier* from_;
};

}  // namespace weir::sdk
