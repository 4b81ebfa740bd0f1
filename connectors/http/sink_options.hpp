// sink_options: the options of the sink as tables, and what they mean. Pure.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "connectors/http/batch_plan.hpp"
#include "connectors/http/body.hpp"
#include "connectors/http/client_names.hpp"
#include "connectors/http/record_template.hpp"
#include "connectors/http/retry_policy.hpp"

namespace weir::connectors::http {

// Of type "http"; of types "elasticsearch" and "loki": the same with modes "bulk" and "loki".
std::span<const sdk::option> http_option_table();
std::span<const sdk::option> elasticsearch_option_table();
std::span<const sdk::option> loki_option_table();

enum class record_order : std::uint8_t { none, key, partition };
// What a record without a value becomes: `send` is null in the body.
enum class tombstone : std::uint8_t { send, remove, skip, refuse };

struct sink_options {
    std::string method;
    record_template target;  // the whole URL
    // At least one. Each has the path and query of `target`, if that has no placeholders.
    std::vector<url> servers;
    std::string path;            // of the URL as written
    bool has_unique_ids = true;  // records.version 2
    std::vector<std::pair<std::string, record_template>> headers;
    std::string content_type;
    std::string idempotency_header;  // empty: none
    bool compresses = false;
    body_shape body;
    weir_form key_form = WEIR_FORM_BYTES;
    weir_form value_form = WEIR_FORM_JSON;
    tombstone tombstones = tombstone::send;
    record_order order = record_order::key;
    plan_limits limits;
    std::int64_t every_ms = 0;
    retry_policy retry;
    auth_options auth;
    client_options client;
    // Settings that work but are probably not intended: the option and the reason.
    std::vector<std::pair<std::string, std::string>> warnings;

    bool is_bulk() const { return body.kind == body_kind::bulk; }
};

// Every problem is reported; the options are of use only when there was none.
sink_options read_sink_options(const sdk::settings& given, const report_function& report);

}  // namespace weir::connectors::http
