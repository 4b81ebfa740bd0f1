#include "base/tls/validity.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::base::tls {
namespace {

constexpr std::int64_t day_ms = 86'400'000;
// A bundle of public authorities may have dozens that have expired.
constexpr std::size_t trusted_lines_max = 5;

// Short-lived certificates are usually renewed after two thirds of their lifetime.
std::int64_t usual_notice_ms(const certificate_info& info) {
    return std::clamp<std::int64_t>((info.expires_ms - info.valid_from_ms) / 4, 0, 30 * day_ms);
}

std::string notice_text(const used_certificate& used, std::string_view owner, std::int64_t now_ms) {
    const auto& subject = used.info.subject;
    const auto dates = used.info.validity_text(now_ms);
    if (used.role == certificate_role::trusted) {
        return fmt::format(
            "the authority {} in the trust store of {} {}; renew it, or remove it if it is not "
            "used",
            subject, owner, dates);
    }
    const bool is_own = used.role == certificate_role::own;
    return fmt::format("the {} {} {} {} {}; replacing its file needs no restart",
                       is_own ? "certificate" : "authority", subject,
                       is_own ? "of" : "in the chain of", owner, dates);
}

const char* role_name(certificate_role role) {
    if (role == certificate_role::own) return "own";
    return role == certificate_role::issuer ? "issuer" : "trusted";
}

}  // namespace

expiry_notices notices_of(const validity& found, std::string_view owner, std::int64_t now_ms,
                          std::int64_t own_notice_ms) {
    expiry_notices out;
    std::vector<const used_certificate*> trusted;
    for (const auto& each : found.certificates) {
        const auto& info = each.info;
        const auto least_ms = each.role == certificate_role::own ? own_notice_ms : 0;
        const auto notice_from_ms = info.expires_ms - std::max(usual_notice_ms(info), least_ms);
        for (const auto moment_ms : {info.valid_from_ms, notice_from_ms, info.expires_ms}) {
            if (moment_ms > now_ms) out.next_ms = std::min(out.next_ms, moment_ms);
        }
        if (now_ms >= info.valid_from_ms && now_ms < notice_from_ms) continue;
        out.next_ms = std::min(out.next_ms, now_ms + day_ms);
        if (each.role == certificate_role::trusted) {
            trusted.push_back(&each);
        } else {
            out.lines.push_back(notice_text(each, owner, now_ms));
        }
    }
    // Authorities that expired long ago must not hide one that is about to.
    std::ranges::sort(trusted, {}, [now_ms](const auto* each) {
        return std::abs(each->info.expires_ms - now_ms);
    });
    const auto shown = std::min(trusted.size(), trusted_lines_max);
    for (std::size_t index = 0; index < shown; ++index)
        out.lines.push_back(notice_text(*trusted[index], owner, now_ms));
    if (shown < trusted.size()) {
        out.lines.push_back(
            fmt::format("{} more authorities in the trust store of {} have expired or expire soon; "
                        "/metrics lists them",
                        trusted.size() - shown, owner));
    }
    return out;
}

std::vector<metric_sample> expiry_samples(const validity& found, const metric_labels& labels) {
    std::vector<metric_sample> samples;
    for (const auto& [info, role] : found.certificates) {
        metric_sample sample{.labels = labels,
                             .value = static_cast<double>(info.expires_ms) / 1000};
        sample.labels.emplace_back("role", role_name(role));
        sample.labels.emplace_back("subject", info.subject);
        sample.labels.emplace_back("serial", info.serial);
        // Prometheus rejects a repeated series, and serial numbers are not always unique.
        const auto same = std::ranges::find(samples, sample.labels, &metric_sample::labels);
        if (same == samples.end()) {
            samples.push_back(std::move(sample));
        } else {
            same->value = std::min(same->value, sample.value);
        }
    }
    return samples;
}

}  // namespace weir::base::tls
