#include "connect/configs/object_names.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "config/units.hpp"

namespace weir::connect::configs {
namespace {

constexpr std::string_view record_time =
    "dates in names are those of the record's timestamp, not of the clock, so that a record that "
    "is read again has the same name";

std::string value_of(table_draft& draft, std::string_view key) {
    return draft.resolve(key, draft.effective(key)).value_or("");
}

// A part of the name that is the key's value as it is, with its references.
std::string literal_of(table_draft& draft, std::string_view key) {
    if (value_of(draft, key).find_first_of("{}%") != std::string::npos)
        draft.error(key, "must not contain {, } or %; weir.path has placeholders");
    if (key != "directory.delim" && matches_any("/*|*/|*//*", value_of(draft, key)))
        draft.error(key, "must not begin or end with a slash, or have two in a row");
    const auto* given = draft.find(key);
    return std::string(given != nullptr ? given->value : draft.effective(key));
}

std::string extension_of(std::string_view compression) {
    if (compression == "gzip") return ".gz";
    if (compression == "zstd") return ".zst";
    return compression == "snappy" ? ".snappy" : "";
}

// The finest unit of a Java pattern.
std::int64_t unit_ms_of(std::string_view pattern) {
    std::int64_t unit_ms = 86'400'000;
    bool is_quoted = false;
    for (const char letter : pattern) {
        is_quoted ^= letter == '\'';
        const std::int64_t own_ms = letter == 'H' ? 3'600'000 : letter == 'm' ? 60'000 : 1000;
        if (!is_quoted && std::string_view("Hms").contains(letter))
            unit_ms = std::min(unit_ms, own_ms);
    }
    return unit_ms;
}

std::string confluent_directory(table_draft& draft, const std::string& slash) {
    constexpr std::string_view key = "partitioner.class";
    constexpr std::string_view package = "io.confluent.connect.storage.partitioner.";
    const auto name = value_of(draft, key);
    const auto kind = name.starts_with(package) ? name.substr(package.size()) : "";
    if (kind == "DefaultPartitioner") return "partition={partition}";
    auto pattern = "'year'=YYYY" + slash + "'month'=MM" + slash + "'day'=dd";
    if (kind == "HourlyPartitioner") {
        pattern += slash + "'hour'=HH";
    } else if (kind == "TimeBasedPartitioner") {
        pattern = literal_of(draft, "path.format");
        if (pattern.empty()) draft.report_missing("path.format");
        const auto span_ms = config::parse_integer(value_of(draft, "partition.duration.ms"));
        if (span_ms.value_or(0) < 1 || unit_ms_of(pattern) % *span_ms != 0)
            draft.error("partition.duration.ms",
                        "must be the smallest unit of path.format, or divide it");
    } else if (kind != "DailyPartitioner") {
        draft.error(key, not_supported,
                    "use DefaultPartitioner, TimeBasedPartitioner, DailyPartitioner or "
                    "HourlyPartitioner");
    }
    if (base::lower(value_of(draft, "timestamp.extractor")) != "record")
        draft.warn("timestamp.extractor", record_time);
    return "{ts:" + pattern + "}";
}

// Empty for a variable that has no placeholder.
std::string_view aiven_placeholder(std::string variable) {
    constexpr std::pair<std::string_view, std::string_view> known[] = {
        {"topic", "{topic}"},
        {"partition", "{partition}"},
        {"partition:padding=false", "{partition}"},
        {"partition:padding=true", "{partition:10}"},
        {"start_offset", "{offset}"},
        {"start_offset:padding=false", "{offset}"},
        {"start_offset:padding=true", "{offset:20}"},
        {"timestamp:unit=yyyy", "{ts:%Y}"},
        {"timestamp:unit=YYYY", "{ts:%Y}"},
        {"timestamp:unit=MM", "{ts:%m}"},
        {"timestamp:unit=dd", "{ts:%d}"},
        {"timestamp:unit=HH", "{ts:%H}"},
        {"utc_date", "{ts:%Y-%m-%d}"},
        {"local_date", "{ts:%Y-%m-%d}"}};
    std::erase(variable, ' ');
    const auto* found = std::ranges::find(known, variable, [](auto& each) { return each.first; });
    return found == std::end(known) ? "" : found->second;
}

std::string aiven_template(table_draft& draft, std::string_view key) {
    auto rest = draft.effective(key);
    if (rest.contains('%')) draft.error(key, "must not contain %");
    if (matches_any("/*|*//*", rest))
        draft.error(key, "must not begin with a slash, or have two in a row");
    if (rest.contains("local_date") && draft.effective("file.name.timestamp.timezone").empty())
        draft.set({key, "timezone"}, "local");
    std::string out;
    for (auto open = rest.find("{{"); open != rest.npos; open = rest.find("{{")) {
        const auto close = rest.find("}}", open);
        const auto placeholder =
            aiven_placeholder(std::string(rest.substr(open + 2, close - open - 2)));
        if (close == rest.npos || placeholder.empty()) {
            draft.error(key, not_supported,
                        "use only the variables topic, partition, start_offset and timestamp");
            return "{partition}-{offset}";
        }
        out.append(rest.substr(0, open)).append(placeholder);
        rest.remove_prefix(close + 2);
    }
    const auto source = base::lower(value_of(draft, "file.name.timestamp.source"));
    if (out.contains("{ts:") && source != "event") draft.warn(key, record_time);
    return out.append(rest);
}

}  // namespace

std::string confluent_object_names(table_draft& draft) {
    const auto slash = literal_of(draft, "directory.delim");
    const auto plus = literal_of(draft, "file.delim");
    auto out = literal_of(draft, "topics.dir");
    if (!out.empty()) out += slash;
    out += "{topic}" + slash + confluent_directory(draft, slash) + slash;
    const auto width = value_of(draft, "filename.offset.zero.pad.width");
    out += "{topic}" + plus + "{partition}" + plus;
    out += width == "0" ? "{offset}" : "{offset:" + width + "}";
    const auto format = value_of(draft, "format.class");
    if (format.ends_with("ParquetFormat")) {
        const auto codec = base::lower(value_of(draft, "parquet.codec"));
        return out + (codec == "zstd" ? ".zstd" : extension_of(codec)) + ".parquet";
    }
    out +=
        format.ends_with("JsonFormat") ? ".json" : literal_of(draft, "format.bytearray.extension");
    return out + extension_of(base::lower(value_of(draft, "s3.compression.type")));
}

// The older key aws.s3.prefix takes precedence.
std::string aiven_object_names(table_draft& draft) {
    const auto extension = extension_of(base::lower(value_of(draft, "file.compression.type")));
    if (!draft.effective("aws.s3.prefix").empty()) {
        if (!draft.effective("file.name.template").empty())
            draft.warn("file.name.template", "has no effect, because aws.s3.prefix is set");
        return aiven_template(draft, "aws.s3.prefix") + "{topic}-{partition}-{offset:20}" +
               extension;
    }
    if (draft.effective("file.name.template").empty())
        return "{topic}-{partition}-{offset}" + extension;
    return aiven_template(draft, "file.name.template");
}

}  // namespace weir::connect::configs
