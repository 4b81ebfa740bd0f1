// The registry's core on any records and requests: it can apply every record that it writes, and
// every version has its schema. Input: lines of "KEY|VALUE", or of "LETTER|SUBJECT|NUMBER|BODY",
// where the letter chooses a handler and a capital sets the flags.
#include "base/json/scanner.hpp"
#include "base/text/lists.hpp"
#include "connect/registry/core/requests.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::connect::registry::core {
namespace {

constexpr handler* writers[] = {register_schema, delete_subject, delete_version, set_level,
                                delete_level,    set_mode,       delete_mode};
constexpr handler* readers[] = {list_subjects,
                                list_versions,
                                get_version,
                                list_referrers,
                                list_schemas,
                                get_schema,
                                list_schema_subjects,
                                list_schema_versions,
                                get_schema_by_guid,
                                look_up_schema,
                                check_compatibility,
                                get_level,
                                get_mode};

void run_request(state& registry, const std::vector<std::string_view>& parts) {
    const char letter = parts[0].empty() ? 'a' : parts[0].front();
    request call{.subject = parts[1], .version = parts[2], .id = parts[2], .body = parts[3]};
    call.deleted = call.normalize = call.permanent = call.force = base::is_upper(letter);
    for (auto* read : readers) {
        const auto response = read(registry, call);
        require(base::json::is_valid(response ? response->body : response.error().body()));
        require(!response || response->records.empty());
    }
    const auto choice = static_cast<std::size_t>(base::lower(letter) - 'a') % std::size(writers);
    const auto response = writers[choice](registry, call);
    if (!response) return;
    for (const auto& each : response->records)
        require(registry.apply(each.key, each.value));
    require(response->id == 0 || registry.find(response->id) != nullptr);
}

void run_lines(std::string_view text) {
    state registry;
    for (const auto line : base::split(text, '\n')) {
        const auto parts = base::split(line, '|');
        if (parts.size() == 2) (void)registry.apply(parts[0], parts[1]);
        if (parts.size() == 4) run_request(registry, parts);
    }
    for (const auto& subject : registry.subjects())
        for (const auto& each : subject.second)
            require(registry.find(each.id) != nullptr && each.id <= registry.highest_id());
}

}  // namespace
}  // namespace weir::connect::registry::core

std::vector<weir::base::bytes> weir::fuzz::seeds() {
    return {base::to_bytes(R"(a|s|1|{"schema":"{\"type\":\"fixed\",\"name\":\"F\",\"size\":1}"}
A|t|latest|{"schema":"[\"F\"]","references":[{"name":"F","subject":"s","version":1}]}
d|t|1|{"compatibility":"FULL"}
F|s|1|{"mode":"IMPORT"}
a|s|2|{"schema":"{}","schemaType":"JSON","id":7,"version":3}
b|t|1|
B|t|1|)"),
            base::to_bytes(R"({"keytype":"MODE","magic":0}|{"mode":"READWRITE"}
{"keytype":"SCHEMA","subject":"s","version":1}|{"id":1,"schema":"\"int\"","metadata":{"a":1}}
{"keytype":"SCHEMA","subject":"t","version":1}|{"id":1,"schema":"\"long\"","deleted":true}
{"keytype":"CONFIG","subject":"s"}|{"compatibilityLevel":"FORWARD"}
a|s|1|{"schema":"\"long\""}
c|s|1|
{"keytype":"DELETE_SUBJECT","subject":"s"}|{"version":2}
{"keytype":"CLEAR_SUBJECT"}|{})")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::connect::registry::core::run_lines({reinterpret_cast<const char*>(data), size});
    return 0;
}
