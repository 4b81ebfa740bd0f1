#include "cli/trace/report.hpp"

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "cli/trace/key_query.hpp"
#include "cli/trace/typed_rows.hpp"

namespace weir::cli::trace {
namespace {

constexpr std::size_t shown_bytes_max = 4096;
// After this much text, each further one is short.
constexpr std::size_t report_bytes_max = std::size_t{256} << 10;
constexpr std::size_t short_bytes_max = 160;

constexpr const char* status_names[] = {"unknown", "waiting",    "written",   "unconfirmed",
                                        "dropped", "consumed",   "delivered", "passed",
                                        "skipped", "dead_letter"};

const char* change_name(std::string_view op) {
    if (op == R"("c")") return "insert";
    if (op == R"("u")") return "update";
    if (op == R"("d")") return "delete";
    return op == R"("r")" ? "snapshot" : nullptr;
}

void set_number(json& object, const char* name, std::optional<std::int64_t> number) {
    if (number) object.set(name, *number);
}

std::optional<std::int64_t> number_in(std::string_view object, const char* name) {
    return base::parse_number<std::int64_t>(member_text(object, name));
}

class report_writer {
  public:
    explicit report_writer(const connect::data::record_registries& registries)
        : rows_(registries) {}

    json records_of(const record_list& records) {
        auto out = json::array();
        for (const auto& each : records)
            out.push_back(record_of(*each));
        return out;
    }

  private:
    void set_text(json& object, const char* name, std::string_view text) {
        if (text.empty()) return;
        const auto limit = bytes_ < report_bytes_max ? shown_bytes_max : short_bytes_max;
        const bool is_cut = text.size() > limit;
        std::string shown(is_cut ? base::first_characters(text, limit) : text);
        if (!base::is_utf8(shown)) shown = "\\x" + base::to_hex(shown);
        if (is_cut) shown += "...";
        bytes_ += shown.size();
        object.set(name, std::move(shown));
    }

    // Reads a change event, or the fields that ExtractNewRecordState adds to a row.
    void add_value(json& out, const traced_record& record) {
        const auto value = without_schema(*record.value);
        const auto origin = member_text(value, "source");
        const bool is_event = origin.starts_with('{') && change_name(member_text(value, "op"));
        const auto* change = change_name(member_text(value, is_event ? "op" : "__op"));
        out.set("change", change != nullptr ? change : "record");
        // The time of a snapshot is not that of a commit.
        if (change != nullptr && change != std::string_view("snapshot")) {
            set_number(out, "committed_ms",
                       is_event ? number_in(origin, "ts_ms") : number_in(value, "__source_ts_ms"));
            set_number(out, "transaction", number_in(origin, "txId"));
            set_number(out, "lsn", number_in(origin, "lsn"));
        }
        const bool is_typed = change != nullptr && rows_.read(record.stored);
        if (!is_event) return set_text(out, "value", is_typed ? rows_.row() : value);
        if (const auto row = member_text(value, "before"); row != "null")
            set_text(out, "before", is_typed ? rows_.before() : row);
        if (const auto row = member_text(value, "after"); row != "null")
            set_text(out, "value", is_typed ? rows_.row() : row);
    }

    json record_of(const traced_record& record) {
        auto out = json::object();
        out.set("topic", record.stored.topic);
        set_number(out, "partition", record.stored.partition);
        set_number(out, "offset", record.stored.offset);
        set_number(out, "timestamp_ms", record.stored.timestamp_ms);
        set_text(out, "key", without_schema(record.key.value_or("")));
        out.set("change", "tombstone");
        if (record.value) add_value(out, record);
        auto steps = json::array();
        for (const auto& each : record.steps)
            steps.push_back(step_of(each, record.stored.topic));
        out.set("steps", std::move(steps));
        return out;
    }

    json step_of(const step& current, std::string_view topic) {
        const auto& reader = current.reader->component;
        auto out = json::object();
        out.set("component", reader.name);
        out.set("kind", table_of(reader.kind));
        out.set("status", status_names[static_cast<std::size_t>(current.status)]);
        set_text(out, "detail", current.detail);
        set_text(out, "result", current.result);
        if (reader.is_stateful && current.is_past) {
            std::vector<std::string> outputs;
            for (const auto& route : reader.routes) {
                if (route.to.empty() || !base::glob_matches(route.from, topic)) continue;
                if (outputs.empty() || outputs.back() != route.to) outputs.push_back(route.to);
            }
            out.set("outputs", json::array_of(outputs));
        }
        out.set("records", records_of(current.records));
        return out;
    }

    typed_rows rows_;
    std::size_t bytes_ = 0;
};

}  // namespace

json report_of(const trace_request& request, const trace_result& result,
               const connect::data::record_registries& registries) {
    auto out = json::object();
    out.set("topic", request.topic);
    out.set("key", request.key);
    set_number(out, "now_ms", request.now_ms);
    set_number(out, "searched", result.searched);
    set_number(out, "found", result.found);
    set_number(out, "offsets", result.offsets);
    out.set("notes", json::array_of(result.notes));
    out.set("changes", report_writer(registries).records_of(result.changes));
    return out;
}

}  // namespace weir::cli::trace
