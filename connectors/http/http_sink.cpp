#include "connectors/http/http_sink.hpp"

#include <algorithm>
#include <utility>

#include "base/compress/whole_gzip.hpp"
#include "base/time/clock.hpp"
#include "connectors/http/hash.hpp"
#include "connectors/http/sink_servers.hpp"

namespace weir::connectors::http {

namespace {

using base::steady_ms;

// A put() without any progress gives its records back after this time, any put() after that one:
// the host has a group to stay in.
constexpr std::int64_t stalled_ms_max = 20'000;
constexpr std::int64_t put_ms_max = 120'000;
// What is in flight at a stop may end well: a request that is cut off is sent twice.
constexpr std::int64_t stop_grace_ms = 2'000;
constexpr std::int64_t warn_every_ms = 10'000;

std::string fixed_authorization(const auth_options& auth) {
    if (auth.kind == auth_kind::basic) return basic_credentials(auth.user, auth.password);
    return auth.kind == auth_kind::bearer ? "Bearer " + auth.token : std::string();
}

}  // namespace

http_sink::http_sink(const sdk::host& host, sink_options options, std::unique_ptr<client> over,
                     std::string_view cluster_id)
    : host_(host),
      options_(std::move(options)),
      client_(std::move(over)),
      dispatch_(options_.retry, static_cast<std::uint64_t>(base::wall_ms()) | 1),
      secrets_(secrets_of(options_.auth)),
      authorization_(fixed_authorization(options_.auth)),
      finder_(options_),
      origins_(cluster_id),
      streams_(options_.body.loki, origins_),
      servers_(options_.servers.size()) {}

sdk::outcome http_sink::open(std::span<const weir_partition> partitions) {
    origins_.open(partitions);
    return sdk::ok();
}

void http_sink::request_stop() {
    is_stopped_ = true;
    client_->interrupt();
}

// ---- from records to requests -------------------------------------------------------------------

void http_sink::take_facts() {
    const bool is_loki = options_.body.kind == body_kind::loki;
    if (is_loki) streams_.begin(records_, base::wall_ms());
    finder_.forget();
    facts_.assign(records_.size(), record_facts{});
    for (std::uint32_t number = 0; number < records_.size(); ++number) {
        auto found = finder_.find(records_[number]);
        if (found) {
            facts_[number] = *found;
            const auto stream = is_loki && !found->left_out ? streams_.assign(number) : 0;
            if (is_loki && options_.order != record_order::none) facts_[number].order = stream;
        } else {
            facts_[number].left_out = true;
            refuse(number, keep_reason(std::move(found.error())));
        }
    }
}

// A misspelt field would otherwise go unnoticed. One record of each put() is enough to find it.
void http_sink::report_missing_field(const weir_record& record) {
    if (has_reported_field_ || record.value.kind == WEIR_NULL) return;
    const auto report = [&](std::string_view option, const record_template& text) {
        const auto field = text.missing_field(record);
        if (field.empty()) return;
        has_reported_field_ = true;
        host_.warn(std::string(option) + ": a record of " + std::string(sdk::view(record.topic)) +
                   " has no " + field +
                   "; check the name, or add a default as in {value.NAME:-none}");
    };
    report("index", options_.body.bulk.index);
    for (const auto& each : options_.body.loki.labels)
        report("labels", each.value);
    for (const auto& each : options_.headers)
        report("headers", each.second);
}

void http_sink::report_overflow() {
    const bool overflows = streams_.is_overflowing();
    if (std::exchange(has_reported_overflow_, overflows) == overflows) return;
    host_.set_problem(!overflows ? ""
                                 : "labels: there are more than streams_max (" +
                                       std::to_string(options_.body.loki.streams_max) +
                                       ") streams, so some lines lose their labels; use fields "
                                       "with fewer values, or raise streams_max");
}

std::vector<request_past> http_sink::pasts_of_requests() {
    std::vector<request_past> out(plan_.requests().size());
    for (std::uint32_t request = 0; !pasts_.empty() && request < out.size(); ++request) {
        for (const auto record : plan_.records_of(request)) {
            const auto found = pasts_.find(hash_of_place(records_[record], hash_seed));
            if (found == pasts_.end()) continue;
            auto& past = out[request];
            if (past.since_ms < 0 || found->second.since_ms < past.since_ms) past = found->second;
        }
    }
    pasts_.clear();
    return out;
}

// ---- the course of one put() --------------------------------------------------------------------

sdk::outcome http_sink::put(std::span<const weir_record> records, std::span<weir_result> results) {
    burst_.count_batch(records.size());
    if (burst_.take_end(steady_ms())) release_memory();
    reasons_.clear();
    records_ = records;
    results_ = results;
    take_facts();
    report_overflow();
    if (records.empty()) return sdk::ok();
    report_missing_field(records.front());
    ++serial_;
    bytes_max_at_begin_ = options_.limits.bytes_max;
    plan_.make(facts_, options_.limits);
    const auto pasts = pasts_of_requests();
    parked_.clear();
    attempts_.assign(plan_.requests().size(), attempt{});
    apply(begun{plan_.requests(), pasts, plan_.lanes()});
    run();
    if (options_.limits.bytes_max < bytes_max_at_begin_) {
        host_.info(
            "the server rejected a request as too large (HTTP 413); request bodies are now limited "
            "to " +
            std::to_string(options_.limits.bytes_max) + " bytes");
    }
    publish();
    return sdk::ok();
}

[[gnu::cold]] void http_sink::release_memory() {
    plan_ = batch_plan();
    facts_ = std::vector<record_facts>();
    buffers_.clear();
}

void http_sink::run() {
    const auto began_ms = steady_ms();
    progress_ms_ = began_ms;
    std::int64_t stopping_ms = INT64_MAX;  // since when nothing more is sent
    while (!dispatch_.is_settled()) {
        const auto now = steady_ms();
        const bool is_over = now - progress_ms_ >= stalled_ms_max || now - began_ms >= put_ms_max;
        if (stopping_ms == INT64_MAX && (is_stopped_ || is_over)) {
            stopping_ms = now;
            apply(stopping{});
            judge_parked("waiting for an OAuth2 token");
            continue;
        }
        // Names that are being resolved have no deadline of their own.
        const auto grace_ms = is_stopped_ ? stop_grace_ms : longest_request_ms();
        if (stopping_ms != INT64_MAX && now - stopping_ms >= grace_ms) {
            client_->abandon();
            token_.abandoned();
            apply(abandoned{});
            break;
        }
        if (!parked_.empty() && token_.wants_fetch(now)) fetch_token();
        auto wake_ms = std::min(dispatch_.wake_at_ms(), now + 1000);
        if (!parked_.empty()) wake_ms = std::min(wake_ms, token_.wake_at_ms());
        for (const auto& each : client_->wait(std::max<std::int64_t>(wake_ms - now, 0)))
            take_answer(each);
        apply(woken{});
    }
    // A token that is still asked for belongs to nobody now.
    if (uses_token()) token_.abandoned();
}

void http_sink::apply(const dispatch_event& event) {
    events_.push_back(event);
    while (!events_.empty()) {
        const auto next = std::move(events_.front());
        events_.pop_front();
        const auto effects = dispatch_.step(next, steady_ms());
        // send() may find more to tell; that is applied after these.
        for (const auto& each : effects)
            carry_out(each);
    }
}

void http_sink::carry_out(const dispatch_effect& effect) {
    if (const auto* sent = std::get_if<send_request>(&effect)) {
        const bool needs_token = uses_token() && !token_.is_usable(steady_ms());
        if (needs_token) {
            parked_.push_back(sent->request);
        } else {
            send(sent->request);
        }
        if (uses_token() && token_.wants_fetch(steady_ms())) fetch_token();
        return;
    }
    if (const auto* halved = std::get_if<halve_request>(&effect)) {
        progress_ms_ = steady_ms();
        return divide(halved->request, plan_.records_of(halved->request).size() / 2);
    }
    settle(std::get<settle_request>(effect));
}

// The first `count` records stay the request's.
void http_sink::divide(std::uint32_t request, std::size_t count) {
    const auto rest = plan_.divide(request, count);
    attempts_.resize(rest + 1);
    events_.emplace_back(divided{request, rest});
}

void http_sink::send(std::uint32_t request) {
    auto body = free_buffer();
    if (!build(request, *body)) {
        // Nothing is left of it: each of its records has a result.
        events_.emplace_back(judged{request, {}});
        return;
    }
    http::request out;
    out.id = serial_ << 32 | request;
    out.method = options_.body.kind == body_kind::joined ? options_.method : "POST";
    const auto& first = records_[plan_.records_of(request).front()];
    if (!find_target(first, out.to)) {
        events_.emplace_back(
            judged{request, {.what = fate::refused, .reason = "cannot build the URL"}});
        return;
    }
    set_headers(request, out);
    attempts_[request].bytes = body->size();
    if (options_.compresses) {
        auto packed = free_buffer();
        // Some servers count what is sent, others what it is unpacked: neither grows.
        const auto most = std::max<std::size_t>(options_.limits.bytes_max, body->size());
        // Level 1, because the network is faster than the higher levels.
        if (base::gzip(*body, 1, *packed) && packed->size() <= most) {
            body = packed;
            out.headers.emplace_back("Content-Encoding", "gzip");
        }
    }
    counted_.bytes += static_cast<double>(body->size());
    out.body = std::move(body);
    ++counted_.requests;
    attempts_[request].token = token_.number();
    attempts_[request].server = servers_.current();
    client_->start(std::move(out));
}

void http_sink::settle(const settle_request& what) {
    progress_ms_ = what.what == fate::again ? progress_ms_ : steady_ms();
    const auto numbers = plan_.records_of(what.request);
    if (what.what == fate::done) {
        counted_.records += static_cast<double>(numbers.size());
        return;
    }
    auto text = what.reason;
    scrub(text, secrets_);
    const auto reason = keep_reason(std::move(text));
    for (const auto number : numbers) {
        if (what.what == fate::refused) {
            refuse(number, reason);
            continue;
        }
        results_[number] = {WEIR_RETRY, 0, sdk::text(reason)};
        if (what.past.since_ms >= 0) pasts_[hash_of_place(records_[number], hash_seed)] = what.past;
    }
}

// ---- parts of a request -------------------------------------------------------------------------

// Whether anything is left to send.
bool http_sink::build(std::uint32_t request, std::string& into) {
    const auto planned = plan_.records_of(request);
    const body_context context = {options_.body, origins_, streams_};
    auto part = build_body(records_, planned, context, options_.limits.bytes_max, into);
    if (part.taken < planned.size()) divide(request, part.taken);
    if (part.refused.empty()) return true;
    std::vector<std::uint32_t> left;
    auto refused = part.refused.begin();
    for (const auto number : plan_.records_of(request)) {
        if (refused == part.refused.end() || refused->number != number) {
            left.push_back(number);
            continue;
        }
        refuse(number, keep_reason(std::move(refused->reason)));
        ++refused;
    }
    plan_.keep(request, left);
    return !left.empty();
}

std::shared_ptr<std::string> http_sink::free_buffer() {
    for (const auto& each : buffers_) {
        if (each.use_count() == 1) return each;
    }
    buffers_.push_back(std::make_shared<std::string>());
    return buffers_.back();
}

bool http_sink::find_target(const weir_record& of, url& into) const {
    into = options_.servers[servers_.current()];
    if (options_.target.is_constant()) return true;
    std::string text;
    const auto expanded = options_.target.expand(of, escape::url, text);
    auto parsed = parse_url(text);
    if (!expanded || !parsed) return false;
    into.target = request_target(std::move(*parsed), options_.body.kind).target;
    return true;
}

void http_sink::set_headers(std::uint32_t request, http::request& into) {
    const auto numbers = plan_.records_of(request);
    into.headers.emplace_back("Content-Type", options_.content_type);
    const auto* origins = options_.has_unique_ids ? &origins_ : nullptr;
    if (!options_.idempotency_header.empty() && options_.body.kind == body_kind::joined)
        into.headers.emplace_back(options_.idempotency_header,
                                  idempotency_key(records_, numbers, origins));
    if (uses_token()) {
        into.headers.emplace_back("Authorization", "Bearer " + token_.token());
    } else if (!authorization_.empty()) {
        into.headers.emplace_back("Authorization", authorization_);
    }
    for (const auto& [name, value] : options_.headers) {
        std::string text;
        if (value.expand(records_[numbers.front()], escape::header, text))
            into.headers.emplace_back(name, std::move(text));
    }
}

// ---- results ------------------------------------------------------------------------------------

void http_sink::refuse(std::uint32_t record, std::string_view reason) {
    results_[record] = {WEIR_BAD_RECORD, 0, sdk::text(reason)};
    ++counted_.refused;
}

std::string_view http_sink::keep_reason(std::string reason) {
    reasons_.push_back(std::move(reason));
    return reasons_.back();
}

void http_sink::warn(const std::string& reason) {
    auto text = reason;
    scrub(text, secrets_);
    host_.retrying(text);
    publish();
    if (warned_ms_ != INT64_MIN && steady_ms() - warned_ms_ < warn_every_ms) return;
    warned_ms_ = steady_ms();
    host_.warn("retrying: " + text);
}

void http_sink::publish() {
    host_.counter("weir_http_sink_requests_total", "Requests sent.", counted_.requests);
    host_.counter("weir_http_sink_request_bytes_total", "Bytes sent in request bodies.",
                  counted_.bytes);
    host_.counter("weir_http_sink_records_total", "Records accepted by the server.",
                  counted_.records);
    host_.counter("weir_http_sink_refused_records_total", "Records rejected.", counted_.refused);
    host_.counter("weir_http_sink_tries_again_total", "Requests that were retried.",
                  counted_.tries_again);
}

}  // namespace weir::connectors::http
