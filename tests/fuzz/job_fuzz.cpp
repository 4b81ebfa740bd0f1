// A console job: a request's text never becomes an option, and whatever a job prints, its status is
// valid JSON that does not depend on how the pipes divide the bytes. Input: the text.
#include "base/json/scanner.hpp"
#include "cli/console/job_result.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace cli::console;

void try_request(std::string_view kind, std::string_view text) {
    const auto read =
        parse_job_request(kind, base::json::value::parse(text).value_or(base::json::value()));
    if (!read) return;
    const auto& words = read->arguments;
    require(words[words.size() - 2] == "--" && !words[words.size() - 3].starts_with("--filter"));
    require(words.back() == read->body[kind == "sql" ? "query" : "topic"].string());
    // An option with an empty value would take the next word.
    for (std::size_t index = 0; index + 2 < words.size(); ++index)
        require(words[index].find('=') != words[index].size() - 1);
}

std::string page_of(job_style style, std::string_view text, std::size_t piece) {
    job_result result(style);
    for (std::size_t at = 0; at < text.size(); at += piece)
        result.add_errors(text.substr(at, piece));
    for (std::size_t at = 0; at < text.size(); at += piece)
        result.add_output(text.substr(at, piece));
    result.end({});
    const auto later = result.page("a", text.size() / 2);
    require(later.empty() || base::json::is_valid(later));
    return result.page("a", 0);
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    for (const auto* each : {R"({"query":"--help","format":"csv","skip_errors":true})",
                             R"({"topic":"-t","partition":0,"offset":"7","filter":"a=b"})",
                             "[1]\n[2]\n", "weir sql: a\n\x1e{\"error\":\"b\"}\n"})
        made.push_back(base::to_bytes(std::string_view(each)));
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    using enum cli::console::job_style;
    const auto text = fuzz::text_of(fuzz::input(data, size).take_rest());
    for (const auto* kind : {"sql", "records", "record", "dead-letters", "replay"})
        fuzz::try_request(kind, text);
    for (const auto style : {items, live, csv_file}) {
        const auto page = fuzz::page_of(style, text, size);
        require(base::json::is_valid(page) && page == fuzz::page_of(style, text, 3));
    }
    return 0;
}
