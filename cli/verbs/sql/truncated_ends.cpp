#include "cli/verbs/sql/truncated_ends.hpp"

#include <algorithm>

#include "connect/data/column_types.hpp"
#include "connect/data/generated_key.hpp"
#include "connect/kafka/record_views.hpp"
#include "transforms/sql/records/decoded_record.hpp"

namespace weir::cli::verbs {
namespace {

namespace core = connect::worker::core;
using connect::kafka::message;

core::record_order order_of(const message& record) {
    core::record_order out;
    for (const auto& each : record.headers()) {
        if (each.key == connect::data::order_header && each.value)
            out = core::read_order(base::as_text(*each.value));
    }
    return out;
}

bool has_row_key(const message& record) {
    if (!record.key) return false;
    const auto key = base::as_text(*record.key);
    return key != "{}" && !key.starts_with(connect::data::generated_key_prefix);
}

}  // namespace

text_result<core::partition_offsets> find_truncated_ends(
    read_plan plan, const connect::data::record_registries& registries) {
    core::partition_offsets out;
    if (plan.topics.empty()) return out;
    std::map<std::string, core::record_order, std::less<>> truncates;
    transforms::sql::value_decoder decoder;
    decoder.set_input(connect::data::stream_input::automatic, registries);
    connect::data::arena memory;
    auto done = read_to_end(plan, [&](const message& each) {
        if (has_row_key(each)) return true;
        memory.clear();
        decoder.start_batch();
        const auto record = connect::kafka::topic_record_of(each, memory);
        if (decoder.decode(record, memory).change != "t" || order_of(each).n == 0) return true;
        auto& last = truncates[std::string(each.topic)];
        last = std::max(last, order_of(each));
        return true;
    });
    std::erase_if(plan.topics, [&](const auto& each) { return !truncates.contains(each); });
    if (done && !plan.topics.empty()) {
        done = read_to_end(plan, [&](const message& each) {
            const auto order = order_of(each);
            if (order <= truncates.find(each.topic)->second)
                core::raise_offset(out, {std::string(each.topic), each.partition}, each.offset + 1);
            return true;
        });
    }
    if (!done) return std::unexpected(done.error());
    return out;
}

}  // namespace weir::cli::verbs
