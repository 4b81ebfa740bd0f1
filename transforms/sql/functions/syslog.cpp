// parse_syslog: messages of RFC 5424 and RFC 3164, and the lines that syslog daemons write to
// files, which have no priority. The fields have Vector's names. Pure.
#include <algorithm>

#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/line_reader.hpp"
#include "transforms/sql/functions/log_time.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

constexpr std::string_view syslog_fields[] = {"appname",  "facility",  "hostname",
                                              "message",  "msgid",     "procid",
                                              "severity", "timestamp", "version"};
// RFC 5424, 6.3.2: an ID without an @ has to be registered with IANA.
constexpr std::string_view syslog_element_ids[] = {"timeQuality", "origin", "meta", "*@*"};
constexpr std::string_view syslog_severities[] = {"emerg",   "alert",  "crit", "err",
                                                  "warning", "notice", "info", "debug"};
constexpr std::string_view syslog_facilities[] = {
    "kern",   "user",   "mail",     "daemon", "auth",   "syslog", "lpr",    "news",
    "uucp",   "cron",   "authpriv", "ftp",    "ntp",    "audit",  "alert",  "clockd",
    "local0", "local1", "local2",   "local3", "local4", "local5", "local6", "local7"};

class syslog_reader {
  public:
    syslog_reader(call_context& in, std::string_view text, const log_clock& clock)
        : line_(in, "parse_syslog", text), fields_(syslog_fields, in.memory), clock_(clock) {}

    bool read(datum& result) {
        const bool has_priority = line_.skip("<");
        if (has_priority && !read_priority()) return false;
        line_.skip_spaces();
        const bool has_version = has_priority && line_.skip("1 ");
        if (!(has_version ? read_rfc5424() : read_rfc3164())) return false;
        line_.skip(base::byte_order_mark);
        fields_.set("message", data::make_string(line_.rest));
        if (elements_.empty()) return fields_.give(line_.in, result);
        elements_.insert(elements_.end(), fields_.pairs().begin(), fields_.pairs().end());
        return give_json(line_.in, grouped_object(elements_, line_.in.memory), result);
    }

  private:
    bool read_priority() {
        const auto priority = base::take_number<std::size_t>(line_.rest);
        if (!priority || *priority / 8 >= std::size(syslog_facilities) || !line_.skip(">"))
            return line_.fail("the priority must be between <0> and <191>");
        fields_.set_text("facility", syslog_facilities[*priority / 8]);
        fields_.set_text("severity", syslog_severities[*priority % 8]);
        return true;
    }

    bool read_time() {
        const auto time = take_log_time(line_.in, clock_, line_.rest);
        if (!time) return line_.expected("a time such as Mar 1 10:00:00 or 2026-03-01T10:00:00Z");
        fields_.set("timestamp", *time);
        line_.skip(":");
        if (!line_.rest.empty() && !line_.skip(" "))
            return line_.expected("a space after the time");
        line_.skip_spaces();
        return true;
    }

    void set_process(std::string_view id) {
        if (id.contains('.') || !fields_.set_number("procid", id)) fields_.set_text("procid", id);
    }

    bool read_rfc3164() {
        if (!read_time()) return false;
        // Local senders and the BSDs omit the host, so that the first word is the tag.
        const auto word = line_.rest.substr(0, line_.rest.find(' '));
        const bool is_tag = word.contains('[') || (word.ends_with(':') && !word.ends_with("::"));
        if (!is_tag && !word.empty()) fields_.set_text("hostname", line_.take_word());
        read_tag();
        return true;
    }

    // "name:", "name[id]:" or "name[id]". Without one, as in "last message repeated 2 times", all
    // words belong to the message.
    void read_tag() {
        auto tag = line_;
        const auto name = tag.take_until_any(" :[");
        const bool has_id = tag.skip("[");
        const auto id = has_id ? tag.take_until_any(" ]") : "-";
        if (name.empty() || !tag.skip(has_id ? "]" : ":") || tag.rest.starts_with("//")) return;
        if (has_id) tag.skip(":");
        tag.skip(" ");
        fields_.set_text("appname", name);
        set_process(id);
        line_.rest = tag.rest;
    }

    bool read_rfc5424() {
        (void)fields_.set_number("version", "1");
        if (!line_.skip("- ") && !read_time()) return false;
        for (const std::string_view name : {"hostname", "appname", "procid", "msgid"}) {
            if (line_.rest.empty()) return line_.expected(name);
            if (name == "procid") {
                set_process(line_.take_word());
            } else {
                fields_.set_text(name, line_.take_word());
            }
        }
        if (line_.rest == "-" || line_.rest.starts_with("- ")) {
            line_.take(2);
            return true;
        }
        // Some senders, such as Heroku, omit the structured data altogether.
        while (line_.skip("[")) {
            if (!read_element()) return false;
        }
        line_.skip(" ");
        return true;
    }

    bool read_element() {
        const auto id = line_.take_until_any(" ]=\"");
        if (id.empty()) return line_.expected("the ID of structured data");
        if (std::ranges::count(syslog_fields, id) > 0)
            return line_.fail("structured data has the name of the field " + std::string(id));
        reused<std::vector<json>> parameters;
        while (true) {
            if (++parts_ > line_fields_max) return line_.fail("the structured data is too long");
            line_.skip_spaces();
            if (line_.skip("]")) break;
            const auto name = line_.take_until_any(" ]=\"");
            if (name.empty() || !line_.skip("="))
                return line_.expected("name=\"value\" or ] in structured data");
            line_.skip_spaces();
            const auto value = take_parameter_value();
            if (!value) return line_.expected("a quoted value in structured data");
            parameters.push_back(data::make_string(name));
            parameters.push_back(data::make_string(*value));
        }
        elements_.push_back(data::make_string(id));
        elements_.push_back(grouped_object(parameters, line_.in.memory));
        return true;
    }

    // RFC 5424, 6.3.3: a backslash escapes only ", \ and ].
    std::optional<std::string_view> take_parameter_value() {
        const auto text = line_.rest;
        if (!text.starts_with('"')) return std::nullopt;
        reused<std::string> value;
        for (std::size_t at = 1; at < text.size(); ++at) {
            if (text[at] == '"') {
                line_.take(at + 1);
                return line_.in.memory.copy(value);
            }
            const char next = at + 1 < text.size() ? text[at + 1] : ' ';
            if (text[at] == '\\' && (next == '"' || next == '\\' || next == ']')) ++at;
            value += text[at];
        }
        return std::nullopt;
    }

    line_reader line_;
    line_fields fields_;
    const log_clock& clock_;
    reused<std::vector<json>> elements_;  // IDs and objects in turn
    std::size_t parts_ = 0;               // elements and their parameters
};

bool find_syslog_clock(call_context& in, const datum* of, log_clock& into) {
    into.year = of[2].is_null ? 0 : of[2].integer;
    if (into.year < 0 || into.year > 9999)
        return in.fail("parse_syslog: year must be between 1 and 9999");
    return find_log_zone(in, of[1], into);
}

bool check_syslog_options(call_context& in, const datum* of, datum&) {
    log_clock clock;
    return find_syslog_clock(in, of, clock);
}

bool syslog_line(call_context& in, const datum* of, datum& result) {
    log_clock clock;
    return find_syslog_clock(in, of, clock) && syslog_reader(in, of[0].text(), clock).read(result);
}

bool syslog_members(call_context& in, const datum*, datum& result) {
    std::string_view names[std::size(syslog_fields) + std::size(syslog_element_ids)];
    std::ranges::copy(syslog_element_ids, std::ranges::copy(syslog_fields, names).out);
    return give_names(in, names, result);
}

}  // namespace

std::span<const function> syslog_functions() {
    constexpr auto parser = [] {
        auto row = make_function("parse_syslog", {text_type, text_type, {type_id::int4}},
                                 {type_id::jsonb}, syslog_line);
        row.parameters = "value,timezone=UTC,year=0";
        row.is_immutable = false;  // the year depends on the clock
        row.check = check_syslog_options;
        row.members = syslog_members;
        return row;
    }();
    static constexpr function rows[] = {
        parser,
        renamed(parser, "try_parse_syslog", parsed_or_null<syslog_line, check_syslog_options>),
    };
    return rows;
}

}  // namespace weir::transforms::sql
