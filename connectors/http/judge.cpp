#include "connectors/http/judge.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text/ascii.hpp"

namespace weir::connectors::http {

namespace {

constexpr std::size_t head_bytes_max = 500;

std::int64_t retry_after_of(const answer& given, std::int64_t now_unix_ms) {
    if (given.retry_after.empty()) return 0;
    return parse_retry_after(given.retry_after, now_unix_ms).value_or(0);
}

// 429, 502, 503 and 504 are of the server, whatever the request is (RFC 9110, RFC 6585).
bool says_unavailable(int status) {
    return status == 429 || (status >= 502 && status <= 504);
}

// That the content is wrong, too large or in conflict may be true of one record of many.
bool may_be_of_one_record(int status) {
    return status == 400 || status == 409 || status == 413 || status == 422;
}

struct secret_match {
    std::size_t used = 0;     // bytes of the text
    std::size_t matched = 0;  // bytes of the secret
};

// The size of the escape of JSON, a URL or HTML at the beginning of the text; 0 if there is none.
std::size_t escape_size(std::string_view text) {
    constexpr std::size_t longest = 6;
    if (text.starts_with('&')) return text.substr(0, longest).find(';') + 1;
    if (text.starts_with('%')) return 3;
    if (!text.starts_with('\\')) return 0;
    return text.substr(1).starts_with('u') ? longest : 2;
}

// How far the text begins like the secret. A server that repeats it may escape its punctuation.
secret_match match_secret(std::string_view text, std::string_view secret) {
    secret_match out;
    for (; out.matched < secret.size() && out.used < text.size(); ++out.matched) {
        const char letter = secret[out.matched];
        const auto rest = text.substr(out.used);
        const auto escaped = base::is_alphanumeric(letter) ? 0 : escape_size(rest);
        const auto size = rest.front() == letter ? 1 : std::min(escaped, rest.size());
        if (size == 0) break;
        out.used += size;
    }
    return out;
}

// Loki's status for lines that it dropped because the tenant's ingestion is blocked.
constexpr int loki_blocked = 260;

// Whether a 400 is about the URL or the options, and not about the body.
bool is_misdirected(const answer& given, server_kind server) {
    const std::string_view body = given.body;
    if (body.starts_with("Client sent an HTTP request to an HTTPS server")) return true;
    if (body.contains("<title>400 The plain HTTP request was sent to HTTPS port")) return true;
    // Loki's limits on label names; the names come from the option `labels`.
    if (server == server_kind::loki)
        return body.contains(" label names; limit ") || body.contains("' has label name too long");
    return server == server_kind::index &&
           (body.contains("contains unrecognized parameter") || body.contains("index is missing"));
}

// Whether the response describes the server, the credentials or the URL.
bool blocks_request(const answer& given, server_kind server, const retry_policy& policy) {
    constexpr std::array of_access = {401, 402, 403, 405, 407, 415, 421, 423, 426, 511};
    const int status = given.status;
    if (std::ranges::find(of_access, status) != of_access.end()) return true;
    if (status == 404 || status == 410) return server != server_kind::by_record;
    if (status == 400) return is_misdirected(given, server);
    // A redirect that was not followed. 303 means that the request was processed.
    if (status / 100 == 3) return status != 303;
    // An application may answer 503 because of one record; an index or Loki does not.
    const bool is_store = server == server_kind::index || server == server_kind::loki;
    return policy.covers(status) && (is_store ? says_unavailable(status) : status == 429);
}

bool is_of_data_stream(const bulk_item& item) {
    return item.error.starts_with(
        "illegal_argument_exception: only write ops with an op_type of create");
}

// Whether the error describes the index or the cluster. Only the start of an error is compared,
// because the rest may quote the document.
bool blocks_item(const bulk_item& item, const bulk_action& action, const retry_policy& policy) {
    constexpr std::array<std::string_view, 5> of_index = {
        "cluster_block_exception", "index_closed_exception",
        "illegal_argument_exception: no write index",
        "illegal_argument_exception: pipeline with id", "validation_exception"};
    const std::string_view error = item.error;
    if (item.status == 401 || item.status == 403 || item.status == 404) return true;
    if (says_unavailable(item.status) && policy.covers(item.status)) return true;
    if (is_of_data_stream(item)) return !action.is_delete && !action.may_create;
    if (error.starts_with("invalid_index_name_exception")) return !action.key_names_index;
    if (error.starts_with("illegal_argument_exception: Validation Failed"))
        return error.contains("shards open");
    return std::ranges::any_of(of_index, [error](auto each) { return error.starts_with(each); });
}

bool wants_create(const bulk_item& item, const bulk_action& action) {
    return item.status == 400 && action.may_create && is_of_data_stream(item);
}

verdict judge_item(const bulk_item& item, const bulk_action& action, const retry_policy& policy) {
    const bool is_gone_already =
        action.is_delete && item.status == 404 && !item.error.contains("[require_alias]");
    const bool is_there_already = action.creates && action.is_ours && item.status == 409;
    // Somebody else changed the document at the same time.
    const bool is_in_the_way = !action.creates && item.status == 409;
    verdict out;
    out.answered = true;
    out.has_reached = true;
    if (item.status / 100 == 2 || is_gone_already || is_there_already) return out;
    out.is_blocked = blocks_item(item, action, policy);
    const bool may_heal = out.is_blocked || policy.covers(item.status) || is_in_the_way;
    const bool is_retried = may_heal && !policy.rejects(item.status);
    out.what = is_retried || wants_create(item, action) ? fate::again : fate::refused;
    out.reason = "status " + std::to_string(item.status);
    if (!item.error.empty()) out.reason += ", " + item.error;
    if (out.is_blocked && is_of_data_stream(item))
        out.reason += "; set op = \"create\", or write to an ordinary index";
    return out;
}

}  // namespace

std::string reason_of(const answer& given) {
    if (given.status == 0) return given.failure;
    std::string out = "HTTP " + std::to_string(given.status);
    if (!given.note.empty()) out += " (" + given.note + ")";
    if (given.body.empty()) return out;
    out += ": ";
    const auto begin = out.size();
    out.append(given.body, 0, head_bytes_max);
    // One line, whatever a server sends.
    std::ranges::replace_if(std::span(out).subspan(begin), base::is_control, ' ');
    return out;
}

verdict judge(const answer& given, const judged_request& request, const retry_policy& policy,
              std::int64_t now_unix_ms) {
    verdict out;
    out.answered = given.status != 0;
    out.has_reached = given.has_reached;
    const bool is_dropped = request.server == server_kind::loki && given.status == loki_blocked;
    if (given.status / 100 == 2 && !is_dropped) return out;
    out.is_blocked = is_dropped || blocks_request(given, request.server, policy);
    const bool may_heal = out.is_blocked || given.status == 0 || policy.covers(given.status) ||
                          (given.status == 409 && request.may_have_worked);
    out.what = may_heal && !policy.rejects(given.status) ? fate::again : fate::refused;
    out.reason = reason_of(given);
    out.divisible = may_heal || may_be_of_one_record(given.status);
    if (out.what != fate::again) return out;
    const bool has_failed = given.status >= 500 && given.status != 503;
    out.may_have_worked = given.status == 0 ? given.has_reached : has_failed;
    out.retry_after_ms = retry_after_of(given, now_unix_ms);
    out.unavailable = says_unavailable(given.status);
    return out;
}

bool is_too_far_behind(const answer& given) {
    return given.status == 400 && given.body.contains("too far behind");
}

bulk_verdict judge_bulk(const answer& given, std::span<const bulk_action> actions,
                        const retry_policy& policy, std::int64_t now_unix_ms) {
    bulk_verdict out;
    out.whole = judge(given, {.server = server_kind::index}, policy, now_unix_ms);
    if (out.whole.what != fate::done) return out;
    const auto reply = parse_bulk_reply(given.body, actions.size());
    if (!reply) {
        out.whole.what = fate::again;
        out.whole.is_blocked = true;
        out.whole.reason = reply.error() + ": " + reason_of(given);
        return out;
    }
    if (!reply->has_errors) return out;
    out.items.reserve(actions.size());
    for (std::size_t index = 0; index < actions.size(); ++index) {
        const auto& item = reply->items[index];
        out.items.push_back(judge_item(item, actions[index], policy));
        out.wants_create = out.wants_create || wants_create(item, actions[index]);
    }
    for (const auto& each : out.items) {
        const bool is_first = out.whole.what != fate::again;
        if (each.what != fate::again || !(is_first || each.is_blocked)) continue;
        out.whole.what = fate::again;
        out.whole.reason = each.reason;
        out.whole.is_blocked = each.is_blocked;
        if (each.is_blocked) break;
    }
    if (out.whole.what != fate::again) return out;
    out.whole.divisible = true;
    const auto done = std::ranges::find(out.items, fate::done, &verdict::what);
    out.whole.took_others = done != out.items.end();
    out.whole.retry_after_ms = retry_after_of(given, now_unix_ms);
    out.whole.at_once = out.wants_create;
    return out;
}

void scrub(std::string& text, std::span<const std::string> secrets) {
    constexpr std::size_t size_min = 4;  // a shorter one would make holes in every text
    constexpr std::size_t prefix_size_min = 12;
    for (const auto& each : secrets) {
        if (each.size() < size_min) continue;
        for (std::size_t at = 0; at < text.size(); ++at) {
            const auto [used, matched] = match_secret(std::string_view(text).substr(at), each);
            // A long response is cut, perhaps within a secret.
            const bool is_cut = at + used == text.size() && matched >= size_min;
            if (matched < std::min(each.size(), prefix_size_min) && !is_cut) continue;
            text.replace(at, used, "****");
            at += 3;
        }
    }
}

}  // namespace weir::connectors::http
