#include "connect/converters/avro_converter.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "connect/avro/codec.hpp"
#include "connect/converters/json_reader.hpp"
#include "connect/converters/reader_schemas.hpp"
#include "connect/converters/registry_reader.hpp"
#include "connect/converters/writer_schemas.hpp"

namespace weir::connect::converters {
namespace {

using nullable_bytes = std::optional<base::bytes_view>;

// The schemas of values that have none, indexed by kind.
constexpr auto primitive_schemas = [] {
    std::array<data::schema, WEIR_BYTES + 1> out{};
    for (std::uint8_t type = 0; type <= WEIR_BYTES; ++type)
        out[type] = {.size = sizeof(data::schema), .type = type};
    return out;
}();

[[gnu::cold, gnu::noinline]] converted<data::value> read_error(std::string_view reason) {
    return std::unexpected(std::string(reason));
}

[[gnu::cold, gnu::noinline]] converted<nullable_bytes> write_error(const avro::codec_error& error) {
    return std::unexpected("cannot write Avro: " + avro::error_text(error));
}

class registry_converter : public converter {
  public:
    registry_converter(const converter_options& options, registry_match match)
        : reader_(options.registry, options.is_key, match) {}

    void start_batch() override { reader_.start_batch(); }
    void set_context(const record_context& context) final { context_ = context; }
    bool failed_at_registry() const final { return failed_at_registry_; }

  protected:
    registry_value read(nullable_bytes data, data::arena& memory, data::schema_store& schemas) {
        const auto out = data ? reader_.read(base::as_text(*data), context_, memory, schemas)
                              : registry_value{read_status::avro, data::make_null()};
        failed_at_registry_ = out.status == read_status::registry_trouble;
        return out;
    }

    record_context context_;
    bool failed_at_registry_ = false;

  private:
    registry_reader reader_;
};

class avro_converter final : public registry_converter {
  public:
    explicit avro_converter(const converter_options& options)
        : registry_converter(options, registry_match::all),
          schemas_(options),
          writes_header_(options.avro.writes_header) {}

    std::string_view schema_header() const override { return context_.schema_header; }

    converted<data::value> to_value(nullable_bytes data, data::arena& memory,
                                    data::schema_store& schemas) override {
        const auto found = read(data, memory, schemas);
        if (found.status == read_status::avro) return found.value;
        if (found.status != read_status::json) return read_error(found.error);
        return read_error("the data has a JSON Schema, not an Avro schema; use the converter auto");
    }

    converted<nullable_bytes> to_bytes(const data::value& from, data::arena& memory) override {
        failed_at_registry_ = false;
        if (data::is_null(from)) return std::nullopt;
        if (from.schema == nullptr && from.kind >= primitive_schemas.size()) {
            return write_error(
                {"the data has no schema; write it as JSON, and convert it with a "
                 "SQL transform"});
        }
        auto& schema =
            schemas_.find(from.schema != nullptr ? *from.schema : primitive_schemas[from.kind]);
        if (!schema.error.empty()) return write_error({schema.error});
        // Encode first, so that a bad record registers no version.
        const auto payload = avro::encode(schema.code, from, buffer_);
        if (!payload) return write_error(payload.error());
        auto id = schemas_.reference_of(schema, context_.topic);
        failed_at_registry_ = !id;
        if (!id) return std::unexpected(std::move(id.error()));
        if (writes_header_) {
            context_.schema_header = memory.copy(*id);
            // An empty payload is not a tombstone.
            return base::as_bytes(payload->empty() ? std::string_view("") : memory.copy(*payload));
        }
        const auto out = memory.take_array<std::byte>(id_reference_bytes + payload->size());
        std::copy_n(base::as_bytes(*id).data(), id_reference_bytes, out.data());
        std::ranges::copy(base::as_bytes(*payload), out.data() + id_reference_bytes);
        return out;
    }

  private:
    writer_schemas schemas_;
    bool writes_header_;
    std::string buffer_;
};

class detecting_converter final : public registry_converter {
  public:
    detecting_converter(const converter_options& options, std::unique_ptr<converter> plain)
        : registry_converter(options, registry_match::topic), plain_(std::move(plain)) {}

    void start_batch() override {
        registry_converter::start_batch();
        plain_->start_batch();
    }

    converted<data::value> to_value(nullable_bytes data, data::arena& memory,
                                    data::schema_store& schemas) override {
        const auto found = read(data, memory, schemas);
        if (found.status == read_status::avro) return found.value;
        if (found.status == read_status::other_format)
            return plain_->to_value(data, memory, schemas);
        if (found.status != read_status::json) return read_error(found.error);
        const auto document = data::text(found.value);
        auto value = plain_->to_value(base::as_bytes(document), memory, schemas);
        if (!value || (value->kind != WEIR_STRING && value->kind != WEIR_BYTES)) return value;
        // The document is a scalar or is damaged. A blank one must not become a tombstone.
        if (base::trim(document).empty()) return read_error("the JSON document is empty");
        return json_.read(document, memory, json_numbers::exact);
    }

    converted<nullable_bytes> to_bytes(const data::value& from, data::arena& memory) override {
        failed_at_registry_ = false;
        return plain_->to_bytes(from, memory);
    }

  private:
    std::unique_ptr<converter> plain_;
    json_reader json_;
};

}  // namespace

std::unique_ptr<converter> make_avro_converter(const converter_options& options) {
    return std::make_unique<avro_converter>(options);
}

std::unique_ptr<converter> make_detecting_converter(const converter_options& options,
                                                    std::unique_ptr<converter> plain) {
    return std::make_unique<detecting_converter>(options, std::move(plain));
}

}  // namespace weir::connect::converters
