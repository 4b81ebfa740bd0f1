// table_reader: the tables of a source, for the verify() of a sink in another plugin; see
// weir_table_reader. A source derives from table_provider, and a sink calls a table_reader.
//
// The description has `source` (its name), `prefix` (of its topics) and `tables`. A table has:
//   schema, name   in the database. A view has an empty schema, and its topic as its name.
//   topic          that the sink reads; `routed_topic` is its name after the sink's steps
//   obstacle       why it cannot be compared; otherwise empty
//   columns        the cells of scan(). Each has `name`, `field` (its name in the records),
//                  `is_key`, `is_decimal`, and `may_lose_scale` if records may have 1.5 for 1.50.
//   has_key        the columns with `is_key` identify a row
//   notes          sentences about what the pipeline's options leave out or change
//   uncompared     sentences about what a comparison cannot cover
//   has_events     the records are change events, which name the schema and the table
//   is_defined     the records create the table even if it has no rows
//   may_lack_rows, may_keep_rows   the options skip some rows, or deletes
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "connect/sdk/outcome.hpp"

namespace weir::sdk {

using row_visitor = std::function<void(std::span<const weir_text> cells, std::uint64_t version)>;

class table_provider {
  public:
    virtual ~table_provider() = default;
    // Valid as long as the provider.
    virtual std::string_view description() const = 0;
    virtual outcome scan(std::size_t table, const row_visitor& visit) = 0;
    virtual outcome mark() = 0;
    virtual outcome reached_mark(bool& is_running) = 0;
};

class table_reader {
  public:
    explicit table_reader(const weir_table_reader& from) : from_(&from) {}

    std::string_view description() const { return view(from_->description); }
    // `visit` must not throw.
    outcome scan(std::size_t table, row_visitor visit) const {
        const auto pass = [](void* to, const weir_text* cells, uint64_t count, uint64_t version) {
            (*static_cast<row_visitor*>(to))({cells, static_cast<std::size_t>(count)}, version);
        };
        return call(from_->scan, table, +pass, &visit);
    }
    outcome mark() const { return call(from_->mark); }
    outcome reached_mark(bool& is_running) const {
        std::uint8_t flag = 0;
        auto out = call(from_->reached_mark, &flag);
        is_running = flag != 0;
        return out;
    }

  private:
    template <class Function, class... Arguments>
    outcome call(Function function, Arguments... arguments) const {
        weir_error error = {sizeof(weir_error), 0, {}};
        const auto status = function(from_->context, arguments..., &error);
        return {status, std::string(error.text, error.text_size)};
    }

    const weir_table_reader* from_;
};

namespace detail {

inline void give_tables(std::unique_ptr<table_provider> provider, weir_table_reader& to) {
    to.description = text(provider->description());
    to.context = provider.release();
    to.scan = [](void* self, uint64_t table, weir_row_function visit, void* context,
                 weir_error* error) {
        return guarded(error, [&] {
            return static_cast<table_provider*>(self)->scan(
                static_cast<std::size_t>(table),
                [&](std::span<const weir_text> cells, std::uint64_t version) {
                    visit(context, cells.data(), cells.size(), version);
                });
        });
    };
    to.mark = [](void* self, weir_error* error) {
        return guarded(error, [&] { return static_cast<table_provider*>(self)->mark(); });
    };
    to.reached_mark = [](void* self, uint8_t* is_running, weir_error* error) {
        return guarded(error, [&] {
            bool flag = false;
            auto out = static_cast<table_provider*>(self)->reached_mark(flag);
            *is_running = flag ? 1 : 0;
            return out;
        });
    };
    to.destroy = [](void* self) { delete static_cast<table_provider*>(self); };
}

}  // namespace detail
}  // namespace weir::sdk
