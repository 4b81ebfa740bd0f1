#include "cli/console/job_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::cli::console {
namespace {

// The lists are separated by spaces.
struct job_kind {
    std::string_view name;
    std::string_view command;
    std::string_view required;
    std::string_view optional;
};

constexpr job_kind job_kinds[] = {
    {"sql", "sql", "query", "format input skip_errors explain as_of"},
    {"records", "tap --json --to-end", "topic", "partition last follow"},
    {"record", "tap --json --to-end", "topic partition offset", ""},
    {"dead-letter-topics", "dlq list --json", "", ""},
    {"dead-letters", "dlq show --json", "topic", "partition filter last from count"},
    {"replay", "dlq replay --json", "topic", "partition offset filter to again dry_run"},
    {"trace", "trace --json", "topic key", "last scan"},
};

enum class field_type : std::uint8_t { flag, number, text, topic, format, filter };
// In the order of field_type.
constexpr const char* field_type_names[] = {
    "true or false",         "an integer from 0", "a string that is not empty",
    "the name of one topic", "csv or json",       "FIELD=VALUE"};

struct job_field {
    std::string_view name;
    field_type type;
    std::string_view option;  // empty: an argument, or a flag that the verb reads from the body
};

constexpr job_field job_fields[] = {
    {"format", field_type::format, "--format="},
    {"input", field_type::text, "--input="},
    {"skip_errors", field_type::flag, "--skip-errors"},
    {"as_of", field_type::text, "--as-of="},
    {"explain", field_type::flag, "--explain"},
    {"partition", field_type::number, "--partition="},
    {"last", field_type::number, "--last="},
    {"from", field_type::number, "--from="},
    {"offset", field_type::number, "--from="},
    {"count", field_type::number, "--count="},
    {"scan", field_type::number, "--scan="},
    {"filter", field_type::filter, "--filter="},
    {"to", field_type::topic, "--to="},
    {"again", field_type::flag, "--again"},
    {"dry_run", field_type::flag, "--dry-run"},
    {"follow", field_type::flag, ""},
    {"query", field_type::text, ""},
    {"topic", field_type::topic, ""},
    {"key", field_type::text, ""},
};

bool lists_field(std::string_view list, std::string_view name) {
    for (const auto each : base::split(list, ' ')) {
        if (each == name) return true;
    }
    return false;
}

// Negative if it is invalid. JavaScript needs a string for a large offset.
std::int64_t field_number(const base::json::value& value) {
    const auto number =
        value.is_string() ? base::parse_number<std::int64_t>(value.string()) : value.integer();
    return number == std::numeric_limits<std::int64_t>::max() ? -1 : number.value_or(-1);
}

bool has_type(const base::json::value& value, field_type type) {
    const auto text = value.string();
    if (type == field_type::flag) return value.is_boolean();
    if (type == field_type::number) return field_number(value) >= 0;
    if (type == field_type::format) return text == "csv" || text == "json";
    // CLI11 would read "[a,b]" as a list.
    if (type != field_type::text && text.starts_with('[')) return false;
    if (type == field_type::filter) return text.contains('=');
    if (type == field_type::topic && (base::is_glob(text) || text.contains('\0'))) return false;
    return !text.empty();
}

// Empty if the body is valid.
std::string body_problem(const job_kind& kind, const base::json::value& body) {
    if (!body.is_object()) return "The body must be a JSON object.";
    for (const auto& each : body.members()) {
        if (each.name.empty() ||
            !(lists_field(kind.required, each.name) || lists_field(kind.optional, each.name)))
            return fmt::format("Unknown field '{}'.", each.name);
    }
    for (const auto& field : job_fields) {
        const auto& value = body[field.name];
        if (value.is_null() ? lists_field(kind.required, field.name)
                            : !has_type(value, field.type)) {
            return fmt::format("The field '{}' must be {}.", field.name,
                               field_type_names[static_cast<std::size_t>(field.type)]);
        }
    }
    if (!body["offset"].is_null() && body["partition"].is_null())
        return "The field 'offset' needs 'partition'.";
    return {};
}

job_style style_of(std::string_view kind, const base::json::value& body) {
    if (kind == "replay" && !body["dry_run"].is_true()) return job_style::change;
    if (body["follow"].is_true()) return job_style::live;
    if (body["format"].is_null()) return job_style::items;
    return body["format"].string() == "csv" ? job_style::csv_file : job_style::json_file;
}

void add_fields(const base::json::value& body, std::vector<std::string>& words) {
    bool has_arguments = false;
    for (const auto& field : job_fields) {
        const auto& value = body[field.name];
        if (value.is_null()) continue;
        std::string word(field.option);
        if (field.type == field_type::flag && (!value.is_true() || word.empty())) continue;
        if (word.empty() && !std::exchange(has_arguments, true)) words.emplace_back("--");
        if (field.type == field_type::number) {
            word += std::to_string(field_number(value));
        } else {
            word += value.string();
        }
        words.push_back(std::move(word));
        // An option that takes a list would consume a "--" right after it.
        if (field.type == field_type::filter) words.emplace_back("--json");
    }
}

}  // namespace

std::expected<job_request, std::string> parse_job_request(std::string_view kind,
                                                          base::json::value body) {
    const auto* found = std::ranges::find(job_kinds, kind, &job_kind::name);
    if (found == std::end(job_kinds)) return std::unexpected("Unknown kind of job.");
    if (auto problem = body_problem(*found, body); !problem.empty())
        return std::unexpected(std::move(problem));
    const bool has_range =
        !body["last"].is_null() || !body["from"].is_null() || !body["filter"].is_null();
    if (!has_range && (kind == "records" || kind == "dead-letters"))
        body.set("last", kind == "records" ? 20 : 100);
    job_request out{.style = style_of(kind, body)};
    for (const auto word : base::split(found->command, ' '))
        out.arguments.emplace_back(word);
    if (kind == "replay" && !body["offset"].is_null())
        out.arguments.push_back(fmt::format("--until={}", field_number(body["offset"]) + 1));
    add_fields(body, out.arguments);
    out.body = std::move(body);
    return out;
}

}  // namespace weir::cli::console
