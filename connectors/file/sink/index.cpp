#include "connectors/file/sink/index.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connect/files/path_template.hpp"
#include "connect/http/client/url.hpp"
#include "connectors/file/sink/partition_lock.hpp"

namespace weir::connectors::file::sink {
namespace {

using connect::files::is_safe;

constexpr std::size_t check_digits = 16;

// FNV-1a: it only has to tell a torn or zeroed line from a whole one.
std::string check_of(std::string_view text) {
    std::uint64_t hash = 0xcbf29ce484222325;
    for (const auto letter : text)
        hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3;
    std::array<char, check_digits + 1> digits{};
    std::snprintf(digits.data(), digits.size(), "%016llx", static_cast<unsigned long long>(hash));
    return {digits.data(), check_digits};
}

std::string line_of(const std::string& text) {
    return check_of(text) + ' ' + text + '\n';
}

// Takes the word before the next space.
std::string_view take_word(std::string_view& rest) {
    const auto space = rest.find(' ');
    const auto word = rest.substr(0, space);
    rest.remove_prefix(space == rest.npos ? rest.size() : space + 1);
    return word;
}

std::optional<std::int64_t> take_number(std::string_view& rest) {
    return base::parse_number<std::int64_t>(take_word(rest));
}

bool is_bucket(std::string_view text) {
    return is_safe(text) && is_safe(connect::files::name_of(text, INT64_MAX));
}

bool take_begun(std::string_view rest, partition_index& into) {
    const auto first = take_number(rest);
    if (!first || *first < 0 || !is_bucket(rest)) return false;
    into.begun.push_back({*first, std::string(rest)});
    return true;
}

// Keeps the offsets for the next line.
bool take_refused(std::string_view rest, std::vector<std::int64_t>& into) {
    while (!rest.empty()) {
        const auto offset = take_number(rest);
        if (!offset || (!into.empty() && *offset <= into.back())) return false;
        into.push_back(*offset);
    }
    return true;
}

bool take_finished(std::string_view rest, bool numbered, std::vector<std::int64_t> refused,
                   partition_index& into) {
    const auto number = numbered ? take_number(rest) : 0;
    if (!number || *number < 0 || *number > INT32_MAX) return false;
    const auto first = take_number(rest);
    const auto last = take_number(rest);
    const auto first_ms = take_number(rest);
    const bool ordered = first && last && first_ms && *first >= 0 && *first <= *last;
    if (!ordered || !is_bucket(rest)) return false;
    std::erase(into.begun, begun_file{*first, std::string(rest)});
    into.finished.push_back({*first, *last, *first_ms, std::string(rest),
                             static_cast<std::int32_t>(*number), std::move(refused)});
    return true;
}

bool take_upload(std::string_view rest, partition_index& into) {
    using connect::http::client::percent_decode;
    const auto number = take_number(rest);
    const auto first = take_number(rest);
    listed_upload out{.token = std::string(take_word(rest))};
    out.id = percent_decode(take_word(rest));
    for (const auto each : base::split(take_word(rest), ',')) {
        if (!each.empty()) out.etags.push_back(percent_decode(each));
    }
    const bool are_valid = number && first && *number >= 0 && *number <= INT32_MAX && *first >= 0;
    if (!are_valid || !is_bucket(rest)) return false;
    out.file = {
        .first = *first, .bucket = std::string(rest), .number = static_cast<std::int32_t>(*number)};
    into.uploads.push_back(std::move(out));
    return true;
}

std::string upload_line(const listed_upload& upload) {
    const auto& file = upload.file;
    auto text = "upload " + std::to_string(file.number) + ' ' + std::to_string(file.first) + ' ';
    connect::http::client::percent_encode(upload.id, text.append(upload.token) += ' ');
    text += ' ';
    for (const auto& each : upload.etags) {
        connect::http::client::percent_encode(each, text);
        text += ',';
    }
    return line_of(text + ' ' + file.bucket);
}

bool take_line(std::string_view line, std::vector<std::int64_t>& refused, partition_index& into) {
    auto before = std::exchange(refused, {});
    if (line.size() <= check_digits || line[check_digits] != ' ') return false;
    auto rest = line.substr(check_digits + 1);
    if (line.substr(0, check_digits) != check_of(rest)) return false;
    const auto word = take_word(rest);
    if (word == "begun") return take_begun(rest, into);
    if (word == "refused") return take_refused(rest, refused);
    if (word == "finished" || word == "numbered")
        return take_finished(rest, word == "numbered", std::move(before), into);
    if (word == "upload") return take_upload(rest, into);
    if (word == "topic") {
        into.topic = rest;
        return !rest.empty();
    }
    if (word == "writer") {
        if (is_token(rest)) into.writer = rest;
        return is_token(rest);
    }
    if (word == "version") {
        const auto version = take_number(rest);
        if (version && *version > 0) into.version = *version;
        return version && *version > 0;
    }
    if (word == "id") {
        const auto id = take_number(rest);
        if (id) into.topic_id = static_cast<std::uint32_t>(*id);
        return id.has_value();
    }
    if (word == "routing") {
        into.routing = base::parse_number<std::uint32_t>(rest);
        return into.routing.has_value();
    }
    auto* highest = word == "floor"     ? &into.floor
                    : word == "serial"  ? &into.serial
                    : word == "written" ? &into.written_below
                                        : nullptr;
    const auto number = take_number(rest);
    if (highest == nullptr || !number || *number == INT64_MAX) return false;
    *highest = std::max(*highest, *number);
    return true;
}

}  // namespace

std::string topic_line(std::string_view topic) {
    return line_of("topic " + std::string(topic));
}

std::string floor_line(std::int64_t offset) {
    return line_of("floor " + std::to_string(offset));
}

std::string begun_line(const begun_file& file) {
    return line_of("begun " + std::to_string(file.first) + ' ' + file.bucket);
}

std::string finished_line(const finished_file& file) {
    const auto word =
        file.number == 0 ? "finished " : "numbered " + std::to_string(file.number) + ' ';
    std::string refused = "refused";
    for (const auto each : file.refused)
        refused += ' ' + std::to_string(each);
    return (file.refused.empty() ? "" : line_of(refused)) +
           line_of(word + std::to_string(file.first) + ' ' + std::to_string(file.last) + ' ' +
                   std::to_string(file.first_ms) + ' ' + file.bucket);
}

std::string to_lines(const partition_index& index) {
    const bool numbered = std::ranges::any_of(
        index.finished, [](const finished_file& each) { return each.number != 0; });
    std::string out = line_of(numbered ? "version 2" : "version 1");
    if (!index.writer.empty()) out = line_of("version 3");
    if (index.serial > 0)
        out = line_of("version 4") + line_of("serial " + std::to_string(index.serial));
    if (!index.writer.empty()) out += line_of("writer " + index.writer);
    out += topic_line(index.topic);
    if (index.topic_id != 0) out += line_of("id " + std::to_string(index.topic_id));
    if (index.routing) out += line_of("routing " + std::to_string(*index.routing));
    if (index.floor >= 0) out += floor_line(index.floor);
    for (const auto& each : index.finished)
        out += finished_line(each);
    for (const auto& each : index.begun)
        out += begun_line(each);
    for (const auto& each : index.uploads)
        out += upload_line(each);
    if (index.written_below >= 0) out += line_of("written " + std::to_string(index.written_below));
    return out;
}

partition_index parse_index(std::string_view text) {
    partition_index out;
    std::vector<std::int64_t> refused;
    while (!text.empty()) {
        const auto end = text.find('\n');
        const bool whole = end != text.npos;
        if (!whole || !take_line(text.substr(0, end), refused, out)) ++out.damaged_lines;
        text.remove_prefix(whole ? end + 1 : text.size());
    }
    return out;
}

}  // namespace weir::connectors::file::sink
