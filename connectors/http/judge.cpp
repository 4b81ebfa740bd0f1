#include "connectors/http/judge.hpp"

#include <algorithm>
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

// "only write ops with an op_type of create are allowed in data streams"
bool wants_create(const bulk_item& item, const bulk_action& action) {
    return item.status == 400 && action.may_create &&
           item.error.find("op_type of create") != std::string::npos;
}

verdict judge_item(const bulk_item& item, const bulk_action& action, const retry_policy& policy) {
    const bool is_gone_already = action.is_delete && item.status == 404;
    const bool is_there_already = action.creates && action.is_ours && item.status == 409;
    // Somebody else changed the document at the same time.
    const bool is_in_the_way = !action.creates && item.status == 409;
    verdict out;
    out.answered = true;
    out.has_reached = true;
    if (item.status / 100 == 2 || is_gone_already || is_there_already) return out;
    const bool may_heal = policy.covers(item.status) || is_in_the_way || wants_create(item, action);
    out.what = may_heal ? fate::again : fate::refused;
    out.reason = "status " + std::to_string(item.status);
    if (!item.error.empty()) out.reason += ", " + item.error;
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

verdict judge(const answer& given, bool may_have_worked, const retry_policy& policy,
              std::int64_t now_unix_ms) {
    verdict out;
    out.answered = given.status != 0;
    out.has_reached = given.has_reached;
    if (given.status / 100 == 2) return out;
    const bool may_heal = given.status == 0 || policy.covers(given.status) ||
                          (given.status == 409 && may_have_worked);
    out.what = may_heal ? fate::again : fate::refused;
    out.reason = reason_of(given);
    out.divisible = may_heal || may_be_of_one_record(given.status);
    if (out.what != fate::again) return out;
    const bool has_failed = given.status >= 500 && given.status != 503;
    out.may_have_worked = given.status == 0 ? given.has_reached : has_failed;
    out.retry_after_ms = retry_after_of(given, now_unix_ms);
    out.unavailable = says_unavailable(given.status);
    return out;
}

bulk_verdict judge_bulk(const answer& given, std::span<const bulk_action> actions,
                        const retry_policy& policy, std::int64_t now_unix_ms) {
    bulk_verdict out;
    out.whole = judge(given, false, policy, now_unix_ms);
    if (out.whole.what != fate::done) return out;
    const auto reply = parse_bulk_reply(given.body, actions.size());
    if (!reply) {
        out.whole.what = fate::again;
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
    const auto again = std::ranges::find(out.items, fate::again, &verdict::what);
    if (again == out.items.end()) return out;
    out.whole.what = fate::again;
    out.whole.reason = again->reason;
    const auto done = std::ranges::find(out.items, fate::done, &verdict::what);
    out.whole.took_others = done != out.items.end();
    out.whole.retry_after_ms = retry_after_of(given, now_unix_ms);
    out.whole.at_once = out.wants_create;
    return out;
}

void scrub(std::string& text, std::span<const std::string> secrets) {
    for (const auto& each : secrets) {
        if (each.size() < 4) continue;  // would make holes in every text
        for (auto at = text.find(each); at != std::string::npos; at = text.find(each, at + 4))
            text.replace(at, each.size(), "****");
    }
}

}  // namespace weir::connectors::http
