// network_address: the values of inet and cidr, read and written as in Postgres. Pure.
//
// A datum of either type views 34 bytes: the family (4 or 6), the network (16 bytes), the length
// of the mask, and the address (16 bytes). Their order as bytes is Postgres's order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "transforms/sql/values/datum.hpp"

namespace weir::transforms::sql {

using address_bits = unsigned __int128;

// The highest `length` bits, for a length of 0 to 128.
constexpr address_bits network_mask(int length) {
    return length == 0 ? 0 : ~address_bits{0} << (128 - length);
}

struct network_address {
    address_bits bits = 0;  // an IPv4 address is in the highest 32
    int mask_length = 0;
    bool is_ipv6 = false;

    int width() const { return is_ipv6 ? 128 : 32; }
    address_bits network() const { return bits & network_mask(mask_length); }
    address_bits host_mask() const { return network_mask(width()) & ~network_mask(mask_length); }
};

datum address_datum(const network_address& address, connect::data::arena& memory);
network_address address_of(const datum& value);

// cidr also accepts the classful and hexadecimal forms of IPv4, such as 10.1 and 0x0a01.
enum class address_syntax : std::uint8_t { inet, cidr };
std::optional<network_address> read_address(std::string_view text, address_syntax syntax);

// Without the length of the mask.
void append_host(const network_address& address, std::string& out);
// Only the bytes that the mask covers, as in abbrev(cidr); without the length of the mask.
void append_abbreviated_network(const network_address& address, std::string& out);

}  // namespace weir::transforms::sql
