// The option tables of the three sinks.
#include <array>

#include "connectors/http/sink_options.hpp"

namespace weir::connectors::http {

namespace {

constexpr std::array own_options = {
    sdk::option{.name = "url",
                .required = true,
                .text = "URL to send records to. The part after the host may contain placeholders, "
                        "whose values are percent-encoded.",
                .content = WEIR_OPTION_ADDRESS},
    sdk::option{.name = "hosts",
                .type = WEIR_OPTION_LIST,
                .text = "Servers to fail over to, as URLs or as HOST:PORT. They use the path and "
                        "the credentials of url. Without url, the first one takes its place.",
                .content = WEIR_OPTION_ADDRESS},
    sdk::option{.name = "records.version",
                .type = WEIR_OPTION_INTEGER,
                .valid = "1..2",
                .text = "Rules for idempotency keys, default document IDs and default labels. 1: "
                        "those of earlier releases; 2: unique across clusters. Default: 2 for a "
                        "new sink; an existing sink keeps 1."},
    sdk::option{.name = "mode",
                .initial = "records",
                .valid = "records|bulk|loki",
                .text = "Request format. records: the record values; bulk: the Elasticsearch _bulk "
                        "API; loki: the Grafana Loki push API (/loki/api/v1/push)."},
    sdk::option{.name = "method",
                .initial = "POST",
                .valid = "POST|PUT|PATCH|DELETE",
                .text = "HTTP method."},
    sdk::option{.name = "headers",
                .type = WEIR_OPTION_MAP,
                .text = "Additional request headers. Values may contain placeholders.",
                .content = WEIR_OPTION_HEADERS},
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
                .valid = "json|bytes|plain|text",
                .text = "How values are sent. bytes: as stored in the topic; plain: strings "
                        "without quotes, other values as JSON; text: as Java prints them."},
    sdk::option{.name = "key",
                .initial = "bytes",
                .valid = "bytes|plain",
                .text = "The key in placeholders and document IDs. bytes: as stored in the topic; "
                        "plain: as key_converter reads it, without schema and quotes."},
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
                .text =
                    "How long to retry a request while the server accepts other requests. "
                    "After that, its records are bad records. Does not apply to blocked requests."},
    sdk::option{
        .name = "retry.backoff",
        .initial = "200ms..30s",
        .text =
            "Initial and maximum delay between retries. The delay doubles each time, with jitter."},
    sdk::option{.name = "retry.status",
                .type = WEIR_OPTION_LIST,
                .text = "HTTP statuses to retry. Default: 408, 425, 429 and 5xx."},
    sdk::option{.name = "retry.never",
                .type = WEIR_OPTION_LIST,
                .text = "HTTP statuses that always indicate a bad record, such as 403 from a "
                        "firewall that inspects the body."},
    sdk::option{.name = "timeout.request",
                .type = WEIR_OPTION_DURATION,
                .initial = "30s",
                .valid = "1..",
                .text = "Maximum time from the start of a request to the end of its response."},
    sdk::option{.name = "index",
                .text = "Index name in bulk mode, in lower case. May contain placeholders, and "
                        "dates such as %Y.%m.%d. Default: the index in a url that ends with "
                        "/INDEX/_bulk, otherwise {topic}."},
    sdk::option{
        .name = "op",
        .initial = "index",
        .valid = "index|create|update",
        .text = "Operation in bulk mode. update also creates missing documents. Data streams "
                "require create, which adds the record's time to documents without @timestamp."},
    sdk::option{.name = "id",
                .valid = "unique|offset|connect|key|none",
                .text = "Document ID in bulk mode. unique: TOPIC-PARTITION-OFFSET-HASH; offset: "
                        "the same without the hash; connect: TOPIC+PARTITION+OFFSET; "
                        "key: the record's key; none: assigned by the "
                        "server. Default: unique, or offset with records.version 1."},
    sdk::option{.name = "labels",
                .type = WEIR_OPTION_MAP,
                .text = "Stream labels in loki mode. Values may contain placeholders. Default: "
                        "job, topic, origin and filename."},
    sdk::option{.name = "streams_max",
                .type = WEIR_OPTION_INTEGER,
                .initial = "1000",
                .valid = "1..1000000",
                .text = "Maximum number of active streams per task in loki mode. Lines of further "
                        "streams lose the labels that come from fields."},
    sdk::option{.name = "tenant_id", .text = "Tenant in loki mode, sent as X-Scope-OrgID."},
};

constexpr auto http_options = joined(own_options, access_option_table);

constexpr auto with_mode(std::string_view mode) {
    auto out = http_options;
    for (auto& each : out) {
        if (each.name == "mode") each.initial = mode;
        // Filebeat's users write only `hosts`.
        if (each.name == "url") each.required = mode != "bulk";
    }
    return out;
}

constexpr auto elasticsearch_options = with_mode("bulk");
constexpr auto loki_options = with_mode("loki");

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

}  // namespace weir::connectors::http
