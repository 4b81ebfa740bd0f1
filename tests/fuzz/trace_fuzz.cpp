// The input of `weir trace`: a typed key and a stored key on two lines, or a plan or report as
// JSON.
#include "cli/verbs/trace/key_query.hpp"
#include "cli/verbs/trace/report.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    cli::trace::stage example;
    example.component.smt.push_back({.type = "Filter", .options = {{"a", "b"}}});
    const auto plan = "[" + describe_stage(example).dump() + "]";
    for (const std::string_view text :
         {plan.c_str(), "a=1, b=\"x\"\nStruct{a=1,b=x}",
          "7,2\n{\"schema\":null,\"payload\":{\"a\":7,\"b\":\"\\u0032\"}}",
          R"({"changes":[{"key":"\u001b","committed_ms":5,"steps":[{"records":[{}]}]}]})"})
        made.push_back(output().put_bytes(base::as_bytes(text)).take());
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir::cli::trace;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const auto typed = text.substr(0, text.find('\n'));
    key_query query(typed);
    query.matches(text.substr(text.find('\n') + 1));
    require(query.matches(typed));
    if (const auto document = json::parse(text)) {
        require(!report_text(*document).contains('\x1b'));
        require(read_plan(*document).size() == document->items().size());
    }
    return 0;
}
