#include "transforms/sql/values/network_address.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::size_t stored_network_at = 1;
constexpr std::size_t stored_length_at = 17;
constexpr std::size_t stored_address_at = 18;
constexpr std::size_t stored_address_size = 34;

int octet_at(address_bits bits, int index) {
    return static_cast<std::uint8_t>(bits >> (120 - 8 * index));
}
int group_at(address_bits bits, int index) {
    return static_cast<std::uint16_t>(bits >> (112 - 16 * index));
}

// The leading bits of an address, in the order in which they are written.
struct address_prefix {
    address_bits bits = 0;
    int size = 0;

    // False if the address would be longer than 128 bits.
    bool add(address_bits part, int part_size) {
        size += part_size;
        if (size <= 128) bits |= part << (128 - size);
        return size <= 128;
    }
};

bool read_octets(std::string_view text, address_prefix& into) {
    while (true) {
        const auto octet = base::take_number<std::uint8_t>(text);
        if (!octet || !into.add(*octet, 8)) return false;
        if (!text.starts_with('.')) return text.empty();
        text.remove_prefix(1);
    }
}

bool read_nibbles(std::string_view digits, address_prefix& into) {
    for (const char each : digits) {
        const int nibble = base::hex_value(each);
        if (nibble < 0 || !into.add(nibble, 4)) return false;
    }
    into.size += into.size % 8;
    return !digits.empty();
}

// The mask of the address's class, widened to the octets that are written.
int classful_length(const address_prefix& prefix) {
    const int first = octet_at(prefix.bits, 0);
    if (first == 224 && prefix.size == 8) return 4;
    const int of_class = first >= 240 ? 32 : first >= 224 ? 8 : first >= 192 ? 24 : 16;
    return std::max(first < 128 ? 8 : of_class, prefix.size);
}

std::optional<network_address> read_ipv4(std::string_view text, std::optional<int> length,
                                         address_syntax syntax) {
    const bool is_cidr = syntax == address_syntax::cidr;
    const bool is_hex = is_cidr && (text.starts_with("0x") || text.starts_with("0X"));
    if (!is_cidr && text.ends_with('.')) text.remove_suffix(1);
    address_prefix prefix;
    const bool is_read = is_hex ? read_nibbles(text.substr(2), prefix) : read_octets(text, prefix);
    if (!is_read || prefix.size > 32) return std::nullopt;
    const int mask_length = length.value_or(is_cidr ? classful_length(prefix) : 32);
    if (mask_length > 32 || (!is_cidr && mask_length / 8 > prefix.size / 8)) return std::nullopt;
    return network_address{.bits = prefix.bits, .mask_length = mask_length};
}

bool has_padded_number(std::string_view text) {
    for (std::size_t at = 0; at + 1 < text.size(); ++at) {
        const bool is_first = at == 0 || !base::is_digit(text[at - 1]);
        if (is_first && text[at] == '0' && base::is_digit(text[at + 1])) return true;
    }
    return false;
}

// Groups with colons between them. The last two may be written as an IPv4 address.
bool read_groups(std::string_view text, address_prefix& into) {
    if (text.empty()) return true;
    while (true) {
        const auto group = text.substr(0, text.find(':'));
        if (group.size() == text.size() && group.contains('.')) {
            address_prefix ipv4;
            return !has_padded_number(group) && read_octets(group, ipv4) && ipv4.size <= 32 &&
                   into.add(ipv4.bits >> 96, 32);
        }
        if (group.empty() || group.size() > 4) return false;
        std::uint16_t number = 0;
        const auto* end = group.data() + group.size();
        if (std::from_chars(group.data(), end, number, 16).ptr != end) return false;
        if (!into.add(number, 16)) return false;
        if (group.size() == text.size()) return true;
        text.remove_prefix(group.size() + 1);
    }
}

std::optional<network_address> read_ipv6(std::string_view text, int length) {
    const auto gap = text.find("::");
    address_prefix head;
    if (length > 128 || !read_groups(text.substr(0, gap), head)) return std::nullopt;
    network_address out{.bits = head.bits, .mask_length = length, .is_ipv6 = true};
    if (gap == text.npos) return head.size == 128 ? std::optional(out) : std::nullopt;
    address_prefix tail;
    if (text.substr(0, gap).contains('.') || !read_groups(text.substr(gap + 2), tail))
        return std::nullopt;
    if (head.size + tail.size >= 128) return std::nullopt;
    if (tail.size > 0) out.bits |= tail.bits >> (128 - tail.size);
    return out;
}

void append_octets(address_bits bits, int count, std::string& out) {
    for (int index = 0; index < count; ++index) {
        if (index > 0) out += '.';
        base::append_number(out, octet_at(bits, index));
    }
}

void append_group(int group, std::string& out) {
    char digits[4];
    out.append(digits, std::to_chars(digits, std::end(digits), group, 16).ptr);
}

// The groups that :: stands for.
struct zero_run {
    int first = 0;
    int count = 0;

    bool has(int index) const { return index >= first && index < first + count; }
    bool precedes_ipv4(address_bits bits) const {
        return first == 0 && (count == 6 || (count == 5 && group_at(bits, 5) == 0xffff));
    }
};

zero_run longest_zero_run(address_bits bits) {
    zero_run best;
    zero_run current;
    for (int index = 0; index < 8; ++index) {
        current = group_at(bits, index) == 0 ? zero_run{current.first, current.count + 1}
                                             : zero_run{index + 1, 0};
        if (current.count > std::max(best.count, 1)) best = current;
    }
    return best;
}

// Postgres's abbrev() also shortens a single group, and adds a run that is not the longest so far
// to the next one.
zero_run abbreviated_zero_run(address_bits bits, int groups) {
    zero_run best;
    zero_run current;
    for (int index = 0; index < groups; ++index) {
        if (group_at(bits, index) == 0) {
            if (current.count++ == 0) current.first = index;
        } else if (current.count > best.count) {
            best = std::exchange(current, {});
        }
    }
    return current.count > best.count ? current : best;
}

}  // namespace

datum address_datum(const network_address& address, connect::data::arena& memory) {
    auto* bytes = memory.take_text(stored_address_size);
    const auto network = address.network();
    bytes[0] = address.is_ipv6 ? 6 : 4;
    bytes[stored_length_at] = static_cast<char>(address.mask_length);
    for (int index = 0; index < 16; ++index) {
        bytes[stored_network_at + index] = static_cast<char>(octet_at(network, index));
        bytes[stored_address_at + index] = static_cast<char>(octet_at(address.bits, index));
    }
    return text_datum({bytes, stored_address_size});
}

network_address address_of(const datum& value) {
    const auto bytes = value.text();
    network_address out{.mask_length = static_cast<std::uint8_t>(bytes[stored_length_at]),
                        .is_ipv6 = bytes[0] == 6};
    for (const char each : bytes.substr(stored_address_at))
        out.bits = out.bits << 8 | static_cast<std::uint8_t>(each);
    return out;
}

std::optional<network_address> read_address(std::string_view text, address_syntax syntax) {
    const auto host = text.substr(0, text.find('/'));
    const bool is_ipv6 = host.contains(':');
    std::optional<int> length;
    if (host.size() < text.size()) {
        const auto digits = text.substr(host.size() + 1);
        length = base::parse_number<std::uint8_t>(digits);
        if (!length || (is_ipv6 && has_padded_number(digits))) return std::nullopt;
    }
    return is_ipv6 ? read_ipv6(host, length.value_or(128)) : read_ipv4(host, length, syntax);
}

void append_host(const network_address& address, std::string& out) {
    if (!address.is_ipv6) return append_octets(address.bits, 4, out);
    const auto zeros = longest_zero_run(address.bits);
    for (int index = 0; index < 8; ++index) {
        if (zeros.has(index)) {
            if (index == zeros.first) out += ':';
            if (index == 7) out += ':';
            continue;
        }
        if (index > 0) out += ':';
        if (index == 6 && zeros.precedes_ipv4(address.bits))
            return append_octets(address.bits << 96, 4, out);
        append_group(group_at(address.bits, index), out);
    }
}

void append_abbreviated_network(const network_address& address, std::string& out) {
    const auto bits = address.network();
    const int octets = (address.mask_length + 7) / 8;
    if (!address.is_ipv6) return append_octets(bits, std::max(octets, 1), out);
    const int groups = std::max((octets + 1) / 2, 2);
    const auto zeros = abbreviated_zero_run(bits, groups);
    const bool ends_in_two_octets =
        zeros.first == 0 && zeros.count == 7 && octet_at(bits, 14) != 0 && octet_at(bits, 15) != 1;
    for (int index = 0; index < groups; ++index) {
        if (zeros.has(index)) {
            if (index == zeros.first) out += ':';
            if (index == groups - 1) out += ':';
        } else if (index > 5 && (zeros.precedes_ipv4(bits) || ends_in_two_octets)) {
            out += index == 6 ? ':' : '.';
            append_octets(bits << (16 * index), index == 7 && octets == 15 ? 1 : 2, out);
        } else {
            if (index > 0) out += ':';
            append_group(group_at(bits, index), out);
        }
    }
}

}  // namespace weir::transforms::sql
