// Copies the output of a protocol writer, with its splices, into one buffer.
#pragma once

#include "broker/protocol/wire.hpp"

namespace weir::test {

inline base::bytes whole_of(const broker::protocol::writer& out) {
    base::bytes whole;
    std::size_t done = 0;
    const auto append = [&whole](base::bytes_view part) {
        whole.insert(whole.end(), part.begin(), part.end());
    };
    for (const auto& each : out.splices()) {
        append(base::bytes_view(out.buffer()).subspan(done, each.at - done));
        append(each.what.memory);
        done = each.at;
    }
    append(base::bytes_view(out.buffer()).subspan(done));
    return whole;
}

}  // namespace weir::test
