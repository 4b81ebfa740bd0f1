// judge: what an answer means for the records of its request. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/http/client_names.hpp"
#include "connectors/http/dispatch.hpp"
#include "connectors/http/json_reply.hpp"

namespace weir::connectors::http {

enum class server_kind : std::uint8_t {
    plain,
    by_record,  // plain, and the URL names a record, as /users/{key} does
    index,
    loki,
};

struct judged_request {
    server_kind server = server_kind::plain;
    bool may_have_worked = false;  // an earlier attempt
};

// Done: 2xx. Blocked: a state of the server, such as a refused password or a rate limit. Again: no
// answer, a status that the policy retries, or a conflict (409) with an earlier attempt that the
// server may still be processing. Refused: any other. Reasons have the status and the body's start.
verdict judge(const answer& given, const judged_request& request, const retry_policy& policy,
              std::int64_t now_unix_ms);

// Whether Loki rejected a line for being much older than the newest of its stream.
bool is_too_far_behind(const answer& given);

// What was done with one record in a _bulk request.
struct bulk_action {
    bool is_delete = false;
    bool creates = false;     // only what is not there yet
    bool is_ours = false;     // of these: what is there already (409) is this very document
    bool may_create = false;  // could as well create, which is all that a data stream takes
    bool key_names_index = false;
};

// Of a _bulk request whose answer is 2xx: a verdict for each action, in its order; for all of them
// when the reply cannot be understood (nothing in `items`).
struct bulk_verdict {
    verdict whole;
    std::vector<verdict> items;
    bool wants_create = false;  // the index is a data stream
};
bulk_verdict judge_bulk(const answer& given, std::span<const bulk_action> actions,
                        const retry_policy& policy, std::int64_t now_unix_ms);

// "HTTP 400: head of the body", in one line of bounded size.
std::string reason_of(const answer& given);

// Replaces each of `secrets` in it, also if it is escaped or cut short.
void scrub(std::string& text, std::span<const std::string> secrets);

}  // namespace weir::connectors::http
