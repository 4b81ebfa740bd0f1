// What the worker reads back: positions, cuts and order headers, which anyone may write, and the
// file of components. Whatever the text, there is a value that is written and read the same, or
// none. Input: which of them, then the text.
#include "connect/stores/component_store.hpp"
#include "connect/stores/identity_store.hpp"
#include "connect/stores/position_json.hpp"
#include "connect/worker/core/history_format.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connect::stores;

enum kind : std::uint8_t { position, components, cuts, identity, kinds };

void try_position(std::string_view text) {
    if (const auto object = compact_object(text)) require(compact_object(*object) == object);
    const auto key = read_position_key(text);
    if (!key) return;
    const auto again = read_position_key(write_position_key(key->component, key->partition));
    require(again && again->partition == key->partition);
}

void try_components(std::string_view text) {
    const auto all = read_components(text, "fuzzed");
    if (!all) return;
    for (const auto& [name, of] : *all)
        (void)from_text(of, name, [](const std::string& written) { return written; });
    const auto again = read_components(write_components(*all), "fuzzed");
    require(again && again->size() <= all->size());
}

void try_cut(std::string_view text) {
    using namespace connect::worker::core;
    if (const auto cut = read_cut(text)) require(read_cut(write_cut(*cut)) == *cut);
    const auto packed = pack_lines(text);
    if (const auto head = unpack_head(packed)) require(unpack_head(pack_head(*head)) == head);
    (void)unpack_cuts(packed);
    partition_listing listing;
    listing.take(partitions_key("shop"), text);
    const auto lists = listing.lists();
    listing.take(partitions_key("shop"), write_partitions(lists));
    require(listing.lists() == lists);
    order_buffer buffer;
    require(read_order(write_order(read_order(text), buffer)) == read_order(text));
}

void try_identity(std::string_view text) {
    if (const auto read = parse_identity(text, "fuzzed")) require(!read->token.contains('/'));
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    const auto add = [&made](kind which, std::string_view text) {
        made.push_back(output().put(std::uint8_t{which}).put_bytes(base::as_bytes(text)).take());
    };
    add(position, R"(["shop",{"server":"shop","n":1.5e3}])");
    add(position, R"({"lsn":123456789,"txid":null,"tables":["a","b"]})");
    add(cuts, R"({"version":1,"n":0,"partitions":{"p":["p2","p1"]},"outputs":["v"],"moment":3})");
    add(cuts, R"({"version":1,"ids":[["a",7]],"reloading":["a"]})"
              "\n"
              R"(4 {"version":1,"n":2})");
    add(cuts, R"({"version":1,"n":17,"ends":{"a":{"0":812,"2":77},"b":{}},"loading":["b","a"]})");
    add(cuts, "1766741234000017:42");
    add(identity, R"({"version":1,"token":"5f0c1e2a","scope":"worker-9b1d44c0"})");
    add(components,
        R"({"source.shop":{"kind":"source","type":"count","settings":[{"name":"word","type":0,)"
        R"("written":"${env:A}","secret":true},{"name":"rate","type":2,"integer":7,"real":0.5,)"
        R"("text":"7","items":["a"],"written":"7","secret":false}]}})");
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::fuzz::input in(data, size);
    const auto which = in.take_uint8() % weir::fuzz::kinds;
    const auto rest = in.take_rest();
    const auto text = weir::base::as_text(rest);
    if (which == weir::fuzz::position) {
        weir::fuzz::try_position(text);
    } else if (which == weir::fuzz::cuts) {
        weir::fuzz::try_cut(text);
    } else if (which == weir::fuzz::identity) {
        weir::fuzz::try_identity(text);
    } else {
        weir::fuzz::try_components(text);
    }
    return 0;
}
