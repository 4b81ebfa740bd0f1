// The body of a REST request: an accepted one is valid JSON, stays within the bounds, and its
// configuration survives being returned and sent again. As a warning, the text stays in one header.
// Input: the text.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/herder/offsets/offsets_json.hpp"
#include "connect/rest/bodies.hpp"
#include "connect/rest/responses.hpp"
#include "connect/stores/position_json.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

void try_offsets(std::string_view text) {
    using namespace connect::offsets;
    using namespace connect::stores;
    const auto request = base::json::value::parse(text).value_or(base::json::value());
    const auto positions = parse_positions(request).value_or(position_map());
    for (const auto& [partition, offset] : with_stored_keys(positions, positions)) {
        require(read_position_key(write_position_key("a", partition)).has_value());
        require(offset.empty() || compact_object(offset));
    }
    const auto shown = group_offsets_json(parse_group_offsets(request).value_or(offset_list()));
    const auto again = parse_group_offsets(shown).value_or(offset_list());
    require(group_offsets_json(again).dump() == shown.dump());
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    for (const auto* each :
         {R"({"name":" a ","config":{"topics":"t","tasks.max":2},"initial_state":"paused"})",
          R"({"a":null,"a":1.50,"\ud83d\ude00":"\ud83d\n","name":true})",
          (R"({"offsets":[{"partition":{"kafka_topic":"t","kafka_partition":"0"},)"
           R"("offset":{"kafka_offset":3}}]})"),
          R"({"offsets":[{"partition":{"a":[[1]]},"offset":null}]})", "\xef\xbb\xbf{}"})
        made.push_back(base::to_bytes(std::string_view(each)));
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    using namespace connect::rest;
    fuzz::input in(data, size);
    const auto bytes = in.take_rest();
    const auto text = base::as_text(bytes);
    if (const auto read = parse_config(text)) {
        require(read->config.size() + read->removed_keys.size() <= config_keys_max);
        const auto again = parse_config(config_json(read->config).dump());
        require(again && again->config == read->config);
    }
    if (const auto read = parse_creation(text)) {
        require(check_object(text) && read->removed_keys.empty());
        require(*value_of(read->config, "name") == read->name);
    }
    fuzz::try_offsets(text);
    auto warned = empty_response(204);
    add_warning(warned, text);
    require(std::ranges::none_of(warned.headers.front().second, base::is_control));
    return 0;
}
