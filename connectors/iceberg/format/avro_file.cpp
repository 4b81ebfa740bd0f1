#include "connectors/iceberg/format/avro_file.hpp"

#include "base/compress/inflater.hpp"
#include "base/varint.hpp"
#include "connect/avro/codec.hpp"
#include "connect/avro/schema.hpp"

namespace weir::connectors::iceberg {
namespace {

namespace avro = connect::avro;

constexpr std::string_view avro_magic = "Obj\x01";
constexpr std::string_view sync_marker = "weir.iceberg\xf1\x9a\x03\x7c";
constexpr std::size_t block_bytes_max = std::size_t{128} << 20;

std::unexpected<failure> damaged() {
    return refuse("it is not a complete Avro file");
}

std::optional<std::int64_t> take_long(std::string_view& rest) {
    const auto bits = base::take_varint(rest);
    return bits ? std::optional(base::from_zigzag(*bits)) : std::nullopt;
}

std::optional<std::string_view> take_bytes(std::string_view& rest) {
    const auto size = static_cast<std::uint64_t>(take_long(rest).value_or(-1));
    if (size > rest.size()) return std::nullopt;
    return std::exchange(rest, rest.substr(size)).substr(0, size);
}

result<property_map> take_header(std::string_view& rest) {
    if (!rest.starts_with(avro_magic)) return damaged();
    rest.remove_prefix(avro_magic.size());
    property_map out;
    for (auto count = take_long(rest); count != 0; count = take_long(rest)) {
        // A negative count is followed by the size of its block.
        if (!count || (*count < 0 && !take_long(rest))) return damaged();
        for (; *count != 0; *count += *count < 0 ? 1 : -1) {
            const auto key = take_bytes(rest);
            const auto value = take_bytes(rest);
            if (!key || !value) return damaged();
            out.emplace(*key, *value);
        }
    }
    return out;
}

result<> append_inflated(std::string_view codec, std::string_view block, std::string& out) {
    if (codec.empty() || codec == "null") return (void)out.append(block), result<>();
    if (codec != "deflate" && codec != "zstandard")
        return refuse("its codec " + base::json::quoted(codec) +
                      " is not supported; set the table's property write.avro.compression-codec to "
                      "gzip or zstd");
    const auto inflater =
        codec == "deflate" ? base::make_deflate_inflater() : base::make_zstd_inflater();
    constexpr std::size_t step_bytes = std::size_t{64} << 10;
    while (inflater && out.size() < block_bytes_max) {
        const auto before = out.size();
        out.resize(before + step_bytes);
        const auto step = inflater->run(block, &out[before], step_bytes);
        out.resize(before + step.made);
        block.remove_prefix(step.taken);
        if (step.damaged || step.taken + step.made == 0) break;
        if (step.between) return {};
    }
    return damaged();
}

// A block is read as an array of the file's records.
result<avro::program> compile_blocks(const std::string& schema,
                                     connect::data::schema_store& store) {
    auto parsed = avro::parse(R"({"type":"array","items":)" + schema + "}", {.is_strict = false});
    if (!parsed) return refuse("its schema is invalid: " + parsed.error());
    for (auto& each : parsed->nodes)
        each.properties = {};
    auto code = avro::compile(*parsed, store);
    if (!code) return refuse("its schema is invalid: " + code.error());
    return std::move(*code);
}

}  // namespace

void append_long(std::int64_t number, std::string& out) {
    base::append_varint(base::to_zigzag(number), out);
}

void append_bytes(std::string_view bytes, std::string& out) {
    append_long(std::ssize(bytes), out);
    out += bytes;
}

std::string write_avro_file(const json& schema, property_map header, std::size_t count,
                            std::string_view records) {
    header["avro.schema"] = schema.dump();
    header["avro.codec"] = "null";
    std::string out(avro_magic);
    append_long(std::ssize(header), out);
    for (const auto& [key, value] : header) {
        append_bytes(key, out);
        append_bytes(value, out);
    }
    append_long(0, out);
    out += sync_marker;
    if (count == 0) return out;
    append_long(static_cast<std::int64_t>(count), out);
    append_bytes(records, out);
    return out += sync_marker;
}

result<> read_avro_file(std::string_view file,
                        const std::function<result<>(const weir_value&)>& visit) {
    const auto header = take_header(file);
    if (!header || file.size() < sync_marker.size()) return damaged();
    const auto marker =
        std::exchange(file, file.substr(sync_marker.size())).substr(0, sync_marker.size());
    connect::data::schema_store store;
    const auto code = compile_blocks(property_of(*header, "avro.schema"), store);
    if (!code) return std::unexpected(code.error());
    connect::data::arena memory;
    for (std::string array; !file.empty(); file.remove_prefix(marker.size())) {
        const auto count = take_long(file).value_or(-1);
        const auto block = take_bytes(file);
        if (count < 0 || !block || !file.starts_with(marker)) return damaged();
        if (count == 0) continue;
        array.clear();
        append_long(count, array);
        if (auto done = append_inflated(property_of(*header, "avro.codec"), *block, array); !done)
            return done;
        append_long(0, array);
        memory.clear();
        const auto records = avro::decode(*code, array, memory);
        if (!records) return refuse("it is damaged: " + avro::error_text(records.error()));
        for (const auto& each : connect::data::items(*records)) {
            if (auto done = visit(each); !done) return done;
        }
    }
    return {};
}

}  // namespace weir::connectors::iceberg
