#include "connectors/http/sink_options.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "base/text/ascii.hpp"

namespace weir::connectors::http {

namespace {

constexpr std::array own_options = {
    sdk::option{
        .name = "url",
        .required = true,
        .text =
            "URL to send records to. The part after the host may contain the placeholders {topic}, "
            "{partition}, {key}, {offset} and {ts:%Y-%m-%d}, whose values are percent-encoded."},
    sdk::option{.name = "mode",
                .initial = "records",
                .valid = "records|bulk|loki",
                .text = "Request format. records: the record values; bulk: the Elasticsearch _bulk "
                        "API; loki: the Grafana Loki push API (/loki/api/v1/push)."},
    sdk::option{.name = "method",
                .initial = "POST",
                .valid = "POST|PUT|PATCH|DELETE",
                .text = "HTTP method."},
    sdk::option{
        .name = "headers",
        .type = WEIR_OPTION_MAP,
        .text = "Additional request headers. Values may contain the same placeholders as url."},
    sdk::option{
        .name = "content_type",
        .text = "Value of the Content-Type header. The default depends on the body format."},
    sdk::option{
        .name = "body",
        .initial = "json_array",
        .valid = "json_array|json_lines|single",
        .text =
            "How records are combined into a request body. single sends one request per record."},
    sdk::option{.name = "prefix",
                .text = "Text before the first record. The default depends on body."},
    sdk::option{.name = "separator", .text = "Text between records. The default depends on body."},
    sdk::option{.name = "suffix",
                .text = "Text after the last record. The default depends on body."},
    sdk::option{.name = "value",
                .initial = "json",
                .valid = "json|bytes",
                .text = "Whether values are sent as JSON or as the bytes stored in the topic."},
    sdk::option{.name = "tombstone",
                .initial = "send",
                .valid = "send|delete|skip|fail",
                .text = "How to handle a record without a value. send: send null; skip: drop it; "
                        "fail: report a bad record. In bulk mode, send and delete both delete the "
                        "document if id = \"key\", and otherwise drop the record."},
    sdk::option{.name = "compression",
                .initial = "none",
                .valid = "none|gzip",
                .text = "Compression of request bodies."},
    sdk::option{.name = "batch.max",
                .type = WEIR_OPTION_INTEGER,
                .initial = "500",
                .valid = "1..100000",
                .text = "Maximum number of records per request."},
    sdk::option{.name = "batch.bytes",
                .type = WEIR_OPTION_BYTES,
                .initial = "1MB",
                .valid = "1..1073741824",
                .text = "Maximum size of a request body before compression; a larger record is "
                        "sent alone. The sink lowers the limit after a 413 response."},
    sdk::option{.name = "batch.every",
                .type = WEIR_OPTION_DURATION,
                .initial = "0ms",
                .valid = "0..3600000",
                .text = "Maximum time a record waits for its batch to fill."},
    sdk::option{.name = "in_flight",
                .type = WEIR_OPTION_INTEGER,
                .initial = "4",
                .valid = "1..64",
                .text = "Maximum number of concurrent requests."},
    sdk::option{.name = "order",
                .initial = "key",
                .valid = "key|partition|none",
                .text = "Which records are delivered in order: those with the same key, those in "
                        "the same partition, or none."},
    sdk::option{.name = "idempotency_header",
                .initial = "Idempotency-Key",
                .text = "Name of the header that identifies the records in a request. An empty "
                        "name omits the header."},
    sdk::option{.name = "retry.for",
                .type = WEIR_OPTION_DURATION,
                .initial = "10m",
                .text = "How long to retry a request while the server accepts other requests. "
                        "After that, its records are bad records."},
    sdk::option{
        .name = "retry.backoff",
        .initial = "200ms..30s",
        .text =
            "Initial and maximum delay between retries. The delay doubles each time, with jitter."},
    sdk::option{.name = "retry.status",
                .type = WEIR_OPTION_LIST,
                .text = "HTTP statuses to retry. Default: 408, 425, 429 and 5xx."},
    sdk::option{.name = "timeout.request",
                .type = WEIR_OPTION_DURATION,
                .initial = "30s",
                .valid = "1..",
                .text = "Maximum time from the start of a request to the end of its response."},
    sdk::option{.name = "index",
                .initial = "{topic}",
                .text = "Index name in bulk mode, in lower case. May contain the same placeholders "
                        "as url, and dates such as %Y.%m.%d."},
    sdk::option{
        .name = "op",
        .initial = "index",
        .valid = "index|create|update",
        .text = "Operation in bulk mode. update also creates missing documents. Data streams "
                "require create, which adds the record's time to documents without @timestamp."},
    sdk::option{.name = "id",
                .initial = "offset",
                .valid = "offset|key|none",
                .text = "Document ID in bulk mode. offset: TOPIC-PARTITION-OFFSET; key: the "
                        "record's key; none: assigned by the server."},
    sdk::option{.name = "labels",
                .type = WEIR_OPTION_MAP,
                .text = "Stream labels in loki mode. Values may contain the same placeholders as "
                        "url. Default: job = \"weir\", topic = \"{topic}\"."},
    sdk::option{.name = "tenant_id", .text = "Tenant in loki mode, sent as X-Scope-OrgID."},
};

constexpr auto http_options = joined(own_options, access_option_table);

constexpr auto with_mode(std::string_view mode) {
    auto out = http_options;
    for (auto& each : out) {
        if (each.name == "mode") each.initial = mode;
    }
    return out;
}

constexpr auto elasticsearch_options = with_mode("bulk");
constexpr auto loki_options = with_mode("loki");

constexpr std::array reserved_headers = {"host", "content-length", "transfer-encoding",
                                         "connection", "content-encoding"};

bool is_header_name(std::string_view text) {
    return !text.empty() && text.size() <= 200 && std::ranges::all_of(text, [](char letter) {
        constexpr std::string_view marks = "!#$%&'*+-.^_`|~";
        return base::is_alphanumeric(letter) || marks.contains(letter);
    });
}

bool is_header_value(std::string_view text) {
    return std::ranges::none_of(text, base::is_control);
}

// Whether a brace stands in front of the host, where no place may be.
bool has_brace_in_login(std::string_view url) {
    const auto scheme = std::min(url.find("://"), url.size());
    const auto authority = url.substr(0, url.find_first_of("/?#", scheme + 3));
    const auto at = authority.rfind('@');
    return at != std::string_view::npos && authority.find_first_of("{}") < at;
}

void read_target(const sdk::settings& given, const report_function& report, sink_options& into) {
    const auto text = with_date_places(given.text("url"));
    auto compiled = record_template::compile(text);
    if (!compiled && has_brace_in_login(text)) {
        return report("url",
                      "the user or password in the URL contains a brace, which must be "
                      "percent-encoded: write %7B for {, %7D for }");
    }
    if (!compiled) return report("url", compiled.error());
    into.target = std::move(*compiled);
    // A record must not choose the server.
    const auto head = into.target.head();
    const auto scheme = head.find("://");
    const bool has_host = scheme != std::string_view::npos &&
                          head.find_first_of("/?", scheme + 3) != std::string_view::npos;
    if (!into.target.is_constant() && !has_host)
        return report("url",
                      "placeholders such as {topic} are allowed only after the host and a /");
    auto parsed = parse_url(head);
    if (!parsed) return report("url", parsed.error());
    into.fixed_target = request_target(*parsed, into.body.kind);
    if (into.auth.kind == auth_kind::none && !parsed->user.empty()) {
        into.auth.kind = auth_kind::basic;
        into.auth.user = parsed->user;
        into.auth.password = parsed->password;
    }
}

void read_headers(const sdk::settings& given, const report_function& report, sink_options& into) {
    for (const auto& [name, value] : given.map("headers")) {
        const bool is_reserved = std::ranges::find(reserved_headers, base::lower(name)) !=
                                 std::ranges::end(reserved_headers);
        if (!is_header_name(name)) report("headers", name + " is not a valid header name");
        if (is_reserved) report("headers", name + " is set by the sink itself");
        auto compiled = record_template::compile(value);
        if (!compiled) {
            report("headers", name + ": " + compiled.error());
        } else if (!is_header_value(value)) {
            report("headers", name + ": the value contains a control character");
        } else {
            into.headers.emplace_back(name, std::move(*compiled));
        }
    }
    const auto& name = into.idempotency_header = given.text("idempotency_header");
    if (!name.empty() && !is_header_name(name))
        report("idempotency_header", name + " is not a valid header name");
}

void read_joined(const sdk::settings& given, sink_options& into) {
    const auto body = given.text("body");
    into.value_form = given.text("value") == "bytes" ? WEIR_FORM_BYTES : WEIR_FORM_JSON;
    const bool is_bytes = into.value_form == WEIR_FORM_BYTES;
    into.content_type = is_bytes ? "application/octet-stream" : "application/json";
    auto& shape = into.body.joined;
    if (body == "json_lines") into.content_type = "application/x-ndjson";
    if (body == "json_array") shape = {"[", ",", "]"};
    if (body == "json_lines") shape = {"", "\n", "\n"};
    if (body == "single") {
        shape = {};
        into.limits.records_max = 1;
    }
    if (is_bytes) shape.null_text = "";
    if (given.has("prefix")) shape.prefix = given.text("prefix");
    if (given.has("separator")) shape.separator = given.text("separator");
    if (given.has("suffix")) shape.suffix = given.text("suffix");
}

void read_bulk(const sdk::settings& given, const report_function& report, sink_options& into) {
    into.value_form = WEIR_FORM_JSON;
    into.content_type = "application/x-ndjson";
    auto& shape = into.body.bulk;
    const auto operation = given.text("op");
    const auto id = given.text("id");
    shape.operation = operation == "create"   ? bulk_operation::create
                      : operation == "update" ? bulk_operation::update
                                              : bulk_operation::index;
    shape.id_is_key = id == "key";
    shape.has_id = id != "none";
    auto index = record_template::compile(with_date_places(given.text("index")));
    if (!index) report("index", index.error());
    if (index) shape.index = std::move(*index);
    if (operation == "update" && !shape.has_id) report("id", "op = \"update\" needs an id");
    // Documents that overwrite each other must do so in order.
    if (shape.id_is_key && into.order == record_order::none) into.order = record_order::key;
    // There is no document of a tombstone's own id that could be deleted.
    if (into.tombstones == tombstone::send) into.tombstones = tombstone::remove;
    if (into.tombstones == tombstone::remove && !shape.id_is_key) into.tombstones = tombstone::skip;
    // The results of all items, and room for long reasons.
    into.client.body_bytes_max =
        (std::size_t{1} << 20) + std::size_t{4096} * into.limits.records_max;
}

void read_loki(const sdk::settings& given, const report_function& report, sink_options& into) {
    into.value_form = WEIR_FORM_BYTES;  // lines are text, as they stand in the topic
    into.content_type = "application/json";
    auto labels = given.map("labels");
    if (labels.empty()) labels = {{"job", "weir"}, {"topic", "{topic}"}};
    auto& shape = into.body.loki;
    shape.is_one_stream = true;
    for (const auto& [name, value] : labels) {
        auto compiled = record_template::compile(value);
        if (!is_label_name(name))
            report("labels", name + ": a label name may contain only letters, digits and _");
        if (!compiled) {
            report("labels", name + ": " + compiled.error());
            continue;
        }
        shape.is_one_stream = shape.is_one_stream && compiled->is_constant();
        shape.labels.emplace_back(name, std::move(*compiled));
    }
    const auto tenant = given.text("tenant_id");
    if (!is_header_value(tenant)) report("tenant_id", "contains a control character");
    if (auto fixed = record_template::literal(tenant); !tenant.empty())
        into.headers.emplace_back("X-Scope-OrgID", std::move(fixed));
    if (into.tombstones != tombstone::refuse) into.tombstones = tombstone::skip;
}

void read_retry(const sdk::settings& given, const report_function& report, sink_options& into) {
    into.retry.for_ms = given.integer("retry.for");
    const auto backoff = parse_backoff(given.text("retry.backoff"));
    if (!backoff) report("retry.backoff", backoff.error());
    if (backoff) std::tie(into.retry.backoff_min_ms, into.retry.backoff_max_ms) = *backoff;
    if (given.has("retry.status")) into.retry.statuses.clear();
    for (const auto& each : given.list("retry.status")) {
        const auto rule = parse_status_rule(each);
        if (!rule) report("retry.status", rule.error());
        if (rule) into.retry.statuses.push_back(*rule);
    }
}

tombstone read_tombstone(const std::string& text) {
    if (text == "delete") return tombstone::remove;
    if (text == "skip") return tombstone::skip;
    return text == "fail" ? tombstone::refuse : tombstone::send;
}

}  // namespace

std::span<const sdk::option> http_option_table() {
    return http_options;
}

std::span<const sdk::option> elasticsearch_option_table() {
    return elasticsearch_options;
}

std::span<const sdk::option> loki_option_table() {
    return loki_options;
}

url request_target(url of, body_kind kind) {
    if (kind == body_kind::joined) return of;
    const std::string_view ending = kind == body_kind::bulk ? "/_bulk" : "/push";
    const std::string_view added = kind == body_kind::bulk ? "/_bulk" : "/loki/api/v1/push";
    const auto question = of.target.find('?');
    auto path = of.target.substr(0, question);
    const auto query = question == std::string::npos ? std::string() : of.target.substr(question);
    if (!path.ends_with(ending)) path += added.substr(path.ends_with('/') ? 1 : 0);
    of.target = path + query;
    return of;
}

sink_options read_sink_options(const sdk::settings& given, const report_function& report) {
    sink_options out;
    const auto mode = given.text("mode");
    out.body.kind = mode == "bulk"   ? body_kind::bulk
                    : mode == "loki" ? body_kind::loki
                                     : body_kind::joined;
    out.method = given.text("method");
    out.compresses = given.text("compression") == "gzip";
    const auto order = given.text("order");
    out.order = order == "partition" ? record_order::partition
                : order == "none"    ? record_order::none
                                     : record_order::key;
    out.tombstones = read_tombstone(given.text("tombstone"));
    out.limits.records_max = static_cast<std::uint32_t>(given.integer("batch.max"));
    out.limits.bytes_max = static_cast<std::uint64_t>(given.integer("batch.bytes"));
    out.limits.lanes_max = static_cast<std::uint32_t>(given.integer("in_flight"));
    out.every_ms = given.integer("batch.every");
    out.auth = read_auth(given, report);
    out.client = read_client(given, report);
    out.client.request_ms = given.integer("timeout.request");
    read_target(given, report, out);
    read_headers(given, report, out);
    if (mode == "records") read_joined(given, out);
    if (mode == "bulk") read_bulk(given, report, out);
    if (mode == "loki") read_loki(given, report, out);
    if (given.has("content_type")) out.content_type = given.text("content_type");
    out.limits.bytes_around = bytes_around(out.body);
    read_retry(given, report, out);
    bool needs_key = out.target.needs_key();
    bool needs_record = out.target.needs_record();
    for (const auto& [name, value] : out.headers) {
        needs_key = needs_key || value.needs_key();
        needs_record = needs_record || value.needs_record();
    }
    out.limits.gathers = !needs_record && !(needs_key && out.order == record_order::partition);
    return out;
}

}  // namespace weir::connectors::http
