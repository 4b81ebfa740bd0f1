// What the file source makes of lines: JSON objects, what container runtimes write, times, other
// encodings.
// Input: a kind; then a line, or the streams and parts of a container's log with the places where
// the source is stopped, or an encoding and its content. What is taken for a JSON object is a
// document for Weir's reader, too; joined lines are those of a naive joiner, each once, wherever
// reading stops; what is converted is UTF-8.
#include <array>
#include <string>

#include "base/text/utf8.hpp"
#include "connect/converters/json_reader.hpp"
#include "connectors/file/source/container_join.hpp"
#include "connectors/file/source/json_line.hpp"
#include "connectors/file/source/text_encoding.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connectors::file;
using lines_of_streams = std::array<std::string, 2>;

void check_json(input& in) {
    const auto line = text_of(in.take_rest());
    json_line read({"path", "a"}, {"time", "@timestamp"});
    if (!read.read(line)) return;
    (void)read.time_ms();
    std::string out = "{";
    read.append(out, "stream");
    out += '}';
    require(out.size() <= line.size() + 2 && out.find_first_of("\r\n") == out.npos);
    // The reader wants UTF-8, which the batch sees to.
    connect::converters::json_reader reader;
    require(reader.is_document(base::to_valid_utf8(out)));
}

void check_container_line(input& in) {
    const auto line = text_of(in.take_rest());
    const auto read = read_container_line(form_of(line), line);
    require(read.has_value() == (form_of(line) != container_form::none));
    if (!read) return;
    require(read->stream < 2 && rfc3339_ms(read->time).has_value());
    require(line.starts_with(read->before) && line.ends_with(read->behind));
    require(line.find(read->text, read->before.size()) == read->before.size());
}

// A line of the log for each byte: its stream, whether it begins an event, whether it goes on.
struct container_log {
    std::string content;
    std::vector<container_line> lines;
    std::vector<std::size_t> begins;

    explicit container_log(const std::string& kinds) {
        static const std::string letters = "!abcdefghijklmnopqrstuvwxyz";
        for (const auto kind : kinds) {
            const auto at = (kind & 4) != 0 ? 0 : 1 + content.size() / 10 % 26;
            lines.push_back({.stream = static_cast<std::uint8_t>(kind & 1),
                             .partial = (kind & 2) != 0,
                             .text = std::string_view(letters).substr(at, 1)});
            lines.back().time = "2026-01-01T12:00:00Z";  // a line without one is never joined
            begins.push_back(content.size());
            content += "0123456789";
        }
    }
    line_span span_of(std::size_t index) const {
        return {begins[index], begins[index] + 9, begins[index] + 10, false};
    }
    // The events of each stream, behind each other.
    lines_of_streams joined() const {
        lines_of_streams out;
        std::array<bool, 2> goes_on = {};
        for (const auto& each : lines) {
            auto& to = out[each.stream];
            if (!goes_on[each.stream]) to += each.text == "!" || to.empty() ? "|" : "\n";
            to += each.text;
            goes_on[each.stream] = each.partial;
        }
        return out;
    }
};

// `stops`: after how many lines reading ends, again and again; it begins anew from the position.
void check_joining(input& in) {
    const auto stops = text_of(in.take_piece());
    const container_log log(text_of(in.take_rest()).substr(0, 200));
    lines_of_streams out;
    const auto event = [&](const container_event& each) {
        auto& to = out[each.first.stream];
        to += "|";
        for (const auto part : each.parts)
            to += part;
        return true;
    };
    std::array<std::size_t, 2> given = {};
    std::size_t position = 0;
    std::size_t reach = 0;
    for (std::size_t round = 0;; ++round) {
        const auto step =
            round < stops.size() ? 1 + static_cast<unsigned char>(stops[round]) % 9 : 200;
        reach = std::min(log.lines.size(), reach + step);
        container_joiner join({}, given, {});
        auto at = position / 10;
        for (; at < reach; ++at) {
            const auto starts = [](const container_line& line) { return line.text == "!"; };
            require(join.add(log.span_of(at), log.lines[at], starts, event));
        }
        if (reach == log.lines.size()) {
            join.flush(event);
            break;
        }
        given = {join.given(0, at * 10), join.given(1, at * 10)};
        position = std::min(given[0], given[1]);
    }
    require(out == log.joined());
}

void check_encoding(input& in) {
    constexpr std::array names = {"utf-16le",  "utf-16be", "windows-1252",
                                  "shift-jis", "gb18030",  "euc-kr"};
    const text_encoding from(names[in.take_uint8() % names.size()]);
    const auto text = text_of(in.take_rest());
    std::string out;
    from.append(out, text);
    require(from.problem().empty() && base::is_utf8(out));
    require(mark_of(text).size <= text.size());
}

}  // namespace

std::vector<base::bytes> seeds() {
    const auto put = [](std::uint8_t kind, std::string_view text) {
        return output().put(kind).put_bytes(base::to_bytes(text)).take();
    };
    return {put(0, R"({"time":1767268800.5, "a":[{"b":"\u00e9\n"}, null], "path":-1e9})"),
            put(1, R"({"log":"a\n","stream":"stdout","time":"2026-01-01T12:00:00.1Z"})"),
            put(1, "2026-01-01T12:00:00.1+01:00 stderr P:x text"),
            output()
                .put(std::uint8_t{2})
                .put_piece(base::to_bytes("\x01\x03\x02"))
                .put_bytes(base::to_bytes("\x04\x05\x02\x01\x03\x00\x04\x01\x05"))
                .take(),
            put(3, "\x02 caf\xe9")};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::fuzz::input in(data, size);
    switch (in.take_uint8() % 4) {
        case 0:
            weir::fuzz::check_json(in);
            break;
        case 1:
            weir::fuzz::check_container_line(in);
            break;
        case 2:
            weir::fuzz::check_joining(in);
            break;
        default:
            weir::fuzz::check_encoding(in);
            break;
    }
    return 0;
}
