#include "connectors/mysql/model/gtid_set.hpp"

#include <algorithm>
#include <span>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connectors/mysql/model/bytes.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t uuid_size = 36;
constexpr std::size_t tag_size_max = 32;

std::optional<std::string> uuid_bytes(std::string text) {
    if (text.size() != uuid_size || std::erase(text, '-') != 4) return std::nullopt;
    return base::from_hex(text);
}

std::optional<gtid> parse_domain_gtid(std::string_view text) {
    const auto parts = base::split(text, '-');
    if (parts.size() != 3) return std::nullopt;
    const auto domain = base::parse_number<std::uint32_t>(parts[0]);
    const auto server = base::parse_number<std::uint32_t>(parts[1]);
    const auto number = base::parse_number<std::uint64_t>(parts[2]);
    if (!domain || !server || !number) return std::nullopt;
    return gtid{.source = {}, .domain = *domain, .server = *server, .number = *number};
}

bool has_same_origin(const gtid& one, const gtid& other) {
    return one.domain == other.domain && one.server == other.server;
}

}  // namespace

std::string gtid::text() const {
    if (!is_set()) return {};
    if (!source.empty()) return source + ':' + std::to_string(number);
    return std::to_string(domain) + '-' + std::to_string(server) + '-' + std::to_string(number);
}

std::optional<gtid_set> gtid_set::parse(std::string_view text) {
    gtid_set out;
    for (auto each : base::split(text, ',')) {
        each = base::trim(each);
        if (each.empty()) continue;
        if (const auto id = parse_domain_gtid(each))
            out.add(*id);
        else if (!each.contains(':') || !out.parse_ranges(each))
            return std::nullopt;
    }
    if (!out.ranges_.empty() && !out.domains_.empty()) return std::nullopt;
    return out;
}

bool gtid_set::parse_ranges(std::string_view text) {
    const auto parts = base::split(text, ':');
    const auto uuid = base::lower(parts.front());
    if (!uuid_bytes(uuid)) return false;
    auto source = uuid;
    for (const auto each : std::span(parts).subspan(1)) {
        if (each.empty() || (!base::is_digit(each.front()) && each.size() > tag_size_max))
            return false;
        if (!base::is_digit(each.front())) {
            source = uuid + ':' + base::lower(each);
            continue;
        }
        const auto dash = each.find('-');
        const auto first = base::parse_number<std::int64_t>(each.substr(0, dash));
        const auto last =
            dash == each.npos ? first : base::parse_number<std::int64_t>(each.substr(dash + 1));
        if (!first || !last || *first < 1 || *last < *first) return false;
        add_range(source, {static_cast<std::uint64_t>(*first), static_cast<std::uint64_t>(*last)});
    }
    return true;
}

std::string gtid_set::text() const {
    std::vector<std::string> parts;
    for (const auto& [source, ranges] : ranges_) {
        auto& part = parts.emplace_back(source);
        for (const auto& [first, last] : ranges) {
            part += ':' + std::to_string(first);
            if (last != first) part += '-' + std::to_string(last);
        }
    }
    for (const auto& [domain, end] : domains_)
        parts.push_back(gtid{{}, domain, end.server, end.number}.text());
    return base::join(parts, ",");
}

std::string gtid_set::encoded() const {
    const bool has_tags = std::ranges::any_of(
        ranges_, [](const auto& each) { return each.first.size() > uuid_size; });
    const std::uint64_t count = ranges_.size();
    std::string out;
    // The form with tags has the number 1 in its first and last byte.
    append_little(out, has_tags ? std::uint64_t{1} << 56U | count << 8U | 1U : count, 8);
    for (const auto& [source, ranges] : ranges_) {
        out += uuid_bytes(source.substr(0, uuid_size)).value_or("");
        const auto tag = source.substr(std::min(source.size(), uuid_size + 1));
        if (has_tags) out.append(1, static_cast<char>(tag.size() * 2)).append(tag);
        append_little(out, ranges.size(), 8);
        for (const auto& [first, last] : ranges) {
            append_little(out, first, 8);
            append_little(out, last + 1, 8);
        }
    }
    return out;
}

bool gtid_set::has_range(const std::string& source, range wanted) const {
    const auto found = ranges_.find(source);
    if (found == ranges_.end()) return false;
    const auto at = std::ranges::lower_bound(found->second, wanted.last, {}, &range::last);
    return at != found->second.end() && at->first <= wanted.first;
}

bool gtid_set::contains(const gtid& id) const {
    if (!id.source.empty()) return has_range(id.source, {id.number, id.number});
    const auto found = domains_.find(id.domain);
    return id.is_set() && found != domains_.end() && found->second.number >= id.number;
}

bool gtid_set::contains(const gtid_set& other) const {
    for (const auto& [source, ranges] : other.ranges_) {
        for (const auto& each : ranges) {
            if (!has_range(source, each)) return false;
        }
    }
    return std::ranges::all_of(other.domains_, [&](const auto& each) {
        return contains({.source = {}, .domain = each.first, .number = each.second.number});
    });
}

void gtid_set::add_range(const std::string& source, range added) {
    auto& ranges = ranges_[source];
    auto first = std::ranges::lower_bound(ranges, added.first - 1, {}, &range::last);
    auto end = first;
    for (; end != ranges.end() && end->first - 1 <= added.last; ++end)
        added = {std::min(added.first, end->first), std::max(added.last, end->last)};
    ranges.insert(ranges.erase(first, end), added);
}

gtid gtid_set::last_of(std::uint32_t domain) const {
    const auto found = domains_.find(domain);
    if (found == domains_.end()) return {};
    return {{}, domain, found->second.server, found->second.number};
}

void gtid_set::add(const gtid& id) {
    if (!id.is_set()) return;
    if (id.source.empty())
        domains_[id.domain] = {id.server, id.number};
    else
        add_range(id.source, {id.number, id.number});
}

void gtid_set::add(const gtid_set& other) {
    for (const auto& [source, ranges] : other.ranges_) {
        for (const auto& each : ranges)
            add_range(source, each);
    }
    for (const auto& [domain, end] : other.domains_) {
        if (domains_[domain].number < end.number) domains_[domain] = end;
    }
}

gtid_history::gtid_history(std::string_view text) {
    for (const auto each : base::split(text, ','))
        add(parse_domain_gtid(base::trim(each)).value_or(gtid()));
}

std::string gtid_history::text() const {
    return base::join(ends_, ",", [](const gtid& each) { return each.text(); });
}

bool gtid_history::contains(const gtid& id) const {
    return std::ranges::any_of(ends_, [&](const gtid& each) {
        return has_same_origin(each, id) && each.number >= id.number;
    });
}

bool gtid_history::contains(const gtid_history& other) const {
    return std::ranges::all_of(other.ends_, [&](const gtid& each) { return contains(each); });
}

void gtid_history::add(const gtid& id) {
    if (!id.is_set() || !id.source.empty()) return;
    const auto found =
        std::ranges::find_if(ends_, [&](const gtid& each) { return has_same_origin(each, id); });
    if (found == ends_.end())
        ends_.push_back(id);
    else
        found->number = std::max(found->number, id.number);
}

void gtid_history::add(const gtid_history& other) {
    for (const auto& each : other.ends_)
        add(each);
}

gtid_set gtid_set::of_server(std::string_view uuid) const {
    auto out = *this;
    std::erase_if(out.ranges_, [&](const auto& each) { return !each.first.starts_with(uuid); });
    return out;
}

gtid_history gtid_history::of_server(std::uint32_t id) const {
    auto out = *this;
    std::erase_if(out.ends_, [&](const gtid& each) { return each.server != id; });
    return out;
}

}  // namespace weir::connectors::mysql
