// What a server says as text: a row of COPY's format, an array, a snapshot; and a back-fill's
// state: each is read or refused, within its bytes. Input: the number of columns, then the text.
#include "connectors/postgres/database/cells.hpp"
#include "connectors/postgres/source/snapshot/backfill.hpp"
#include "connectors/postgres/source/snapshot/copy_text.hpp"
#include "connectors/postgres/source/snapshot/window.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connectors::postgres;

void try_rows(std::size_t columns, base::bytes rows) {
    std::vector<cell> cells(columns);
    auto* at = reinterpret_cast<char*>(rows.data());
    const char* end = at + rows.size();
    while (at != end) {
        const auto size = parse_copy_row(at, end, cells);
        if (size == 0) return;
        require(size <= static_cast<std::size_t>(end - at) && at[size - 1] == '\n');
        for (const auto& each : cells) {
            if (each.is == cell::kind::null) continue;
            require(each.data.data() >= at && each.data.data() + each.data.size() < at + size);
        }
        at += size;
    }
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    const auto add = [&made](std::uint8_t columns, std::string_view text) {
        made.push_back(output().put(columns).put_bytes(base::as_bytes(text)).take());
    };
    add(4, "1\t1\t0\t                      \n2\t1\t-5\t\\N\n");
    add(2, "a\\tb\\nc\\\\d\t\\x4a\\101\\N\n\\N\t\\.\n");
    add(1, "\n\n\\\\N\n");
    add(0, "6:public1:t2;1:53:a:b");
    add(0, "10:20:10,14");
    add(0, "{a,\"b \\\" c\",d}");
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::fuzz::input in(data, size);
    const std::size_t columns = in.take_uint8() % 8;
    const auto rest = in.take_rest();
    weir::fuzz::try_rows(columns, rest);
    const auto state =
        weir::connectors::postgres::backfill_state::from_text(weir::base::as_text(rest));
    require(!state || state->to_text() == weir::base::as_text(rest));
    const auto seen =
        weir::connectors::postgres::visible_transactions::from_text(weir::base::as_text(rest));
    require(!seen || !seen->sees(static_cast<std::uint32_t>(seen->next)));
    const auto items = weir::connectors::postgres::array_items(weir::base::as_text(rest));
    require(items.size() <= rest.size());
    return 0;
}
