// inet and cidr: casts, comparisons, containment and the parts of an address. Pure.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/network_address.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

bool give_address(call_context& in, const network_address& address, datum& result) {
    result = address_datum(address, in.memory);
    return true;
}

template <address_syntax Syntax>
bool address_of_text(call_context& in, const datum* of, datum& result) {
    constexpr bool is_cidr = Syntax == address_syntax::cidr;
    const auto address = read_address(of[0].text(), Syntax);
    if (address && (!is_cidr || address->bits == address->network()))
        return give_address(in, *address, result);
    std::string why = address   ? "invalid cidr value: \""
                      : is_cidr ? "invalid input syntax for type cidr: \""
                                : "invalid input syntax for type inet: \"";
    why.append(of[0].text()).append(address ? "\" has bits set to the right of the mask" : "\"");
    return in.fail(std::move(why));
}

enum class address_style : std::uint8_t { host, full, mask_unless_host, abbreviated_network };

bool give_address_text(call_context& in, const datum& value, address_style style, datum& result) {
    const auto address = address_of(value);
    reused<std::string> out;
    if (style == address_style::abbreviated_network) {
        append_abbreviated_network(address, out);
    } else {
        append_host(address, out);
    }
    if (style == address_style::mask_unless_host && address.mask_length == address.width())
        style = address_style::host;
    if (style != address_style::host) {
        out += '/';
        base::append_number(out, address.mask_length);
    }
    return give_text(in, out, result);
}
template <address_style Style>
bool address_text(call_context& in, const datum* of, datum& result) {
    return give_address_text(in, of[0], Style, result);
}

template <order_test Test>
bool compare_addresses(call_context&, const datum* of, datum& result) {
    return give_comparison<Test>(of[0].text().compare(of[1].text()), result);
}

bool networks_overlap(call_context&, const datum* of, datum& result) {
    const auto left = address_of(of[0]);
    const auto right = address_of(of[1]);
    const auto mask = network_mask(std::min(left.mask_length, right.mask_length));
    result = boolean_datum(left.is_ipv6 == right.is_ipv6 && ((left.bits ^ right.bits) & mask) == 0);
    return true;
}
// Of two networks that overlap, the one with the longer mask lies within the other.
template <order_test MaskTest>
bool networks_nest(call_context& in, const datum* of, datum& result) {
    (void)networks_overlap(in, of, result);
    if (!result.is_true()) return true;
    const int order = address_of(of[0]).mask_length - address_of(of[1]).mask_length;
    return give_comparison<MaskTest>(order, result);
}

bool address_family(call_context&, const datum* of, datum& result) {
    result = integer_datum(address_of(of[0]).is_ipv6 ? 6 : 4);
    return true;
}
bool address_mask_length(call_context&, const datum* of, datum& result) {
    result = integer_datum(address_of(of[0]).mask_length);
    return true;
}
bool network_part(call_context& in, const datum* of, datum& result) {
    auto address = address_of(of[0]);
    address.bits = address.network();
    return give_address(in, address, result);
}
bool broadcast_address(call_context& in, const datum* of, datum& result) {
    auto address = address_of(of[0]);
    address.bits |= address.host_mask();
    return give_address(in, address, result);
}
template <bool OfHost>
bool mask_address(call_context& in, const datum* of, datum& result) {
    auto address = address_of(of[0]);
    address.bits = OfHost ? address.host_mask() : network_mask(address.mask_length);
    address.mask_length = address.width();
    return give_address(in, address, result);
}
template <bool IsCidr>
bool with_mask_length(call_context& in, const datum* of, datum& result) {
    auto address = address_of(of[0]);
    const auto length = of[1].integer == -1 ? address.width() : of[1].integer;
    if (length < 0 || length > address.width())
        return in.fail("invalid mask length: " + std::to_string(length));
    address.mask_length = static_cast<int>(length);
    if (IsCidr) address.bits = address.network();
    return give_address(in, address, result);
}

}  // namespace

std::span<const function> network_functions() {
    using test = order_test;
    constexpr type inet = {type_id::inet};
    constexpr type cidr = {type_id::cidr};
    constexpr type whole = {type_id::int4};
    constexpr type yes = boolean_type;
    static constexpr function rows[] = {
        make_function("=", {inet, inet}, yes, compare_addresses<test::equal>),
        make_function("<>", {inet, inet}, yes, compare_addresses<test::unequal>),
        make_function("<", {inet, inet}, yes, compare_addresses<test::less>),
        make_function("<=", {inet, inet}, yes, compare_addresses<test::less_or_equal>),
        make_function(">", {inet, inet}, yes, compare_addresses<test::greater>),
        make_function(">=", {inet, inet}, yes, compare_addresses<test::greater_or_equal>),
        make_function("<<", {inet, inet}, yes, networks_nest<test::greater>),
        make_function("<<=", {inet, inet}, yes, networks_nest<test::greater_or_equal>),
        make_function(">>", {inet, inet}, yes, networks_nest<test::less>),
        make_function(">>=", {inet, inet}, yes, networks_nest<test::less_or_equal>),
        make_function("&&", {inet, inet}, yes, networks_overlap),
        make_function("abbrev", {inet}, text_type, address_text<address_style::mask_unless_host>),
        make_function("abbrev", {cidr}, text_type,
                      address_text<address_style::abbreviated_network>),
        make_function("broadcast", {inet}, inet, broadcast_address),
        make_function("family", {inet}, whole, address_family),
        make_function("host", {inet}, text_type, address_text<address_style::host>),
        make_function("hostmask", {inet}, inet, mask_address<true>),
        make_function("masklen", {inet}, whole, address_mask_length),
        make_function("netmask", {inet}, inet, mask_address<false>),
        make_function("network", {inet}, cidr, network_part),
        make_function("set_masklen", {inet, whole}, inet, with_mask_length<false>),
        make_function("set_masklen", {cidr, whole}, cidr, with_mask_length<true>),
        make_function("text", {inet}, text_type, address_text<address_style::full>),
        // Keeps text('10.0.0.1') from reading its literal as an address.
        make_function("text", {text_type}, text_type, first_argument),
    };
    return rows;
}

std::span<const cast> network_casts() {
    using id = type_id;
    constexpr auto written = cast_context::written;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
        {id::text, id::inet, written, address_of_text<address_syntax::inet>},
        {id::text, id::cidr, written, address_of_text<address_syntax::cidr>},
        {id::inet, id::text, assignment, address_text<address_style::full>},
        {id::cidr, id::text, assignment, address_text<address_style::full>},
        {id::inet, id::unknown, written, address_text<address_style::mask_unless_host>},
        {id::cidr, id::inet, cast_context::implicit, first_argument},
        {id::inet, id::cidr, assignment, network_part},
    };
    return rows;
}

}  // namespace weir::transforms::sql
