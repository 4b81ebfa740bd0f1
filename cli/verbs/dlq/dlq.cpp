// weir dlq: lists, shows and replays dead letters.
#include "cli/verbs/dlq/dlq.hpp"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>

#include "cli/help.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/verbs.hpp"

namespace weir::cli::verbs {

dead_letter letter_of(const connect::kafka::message& record) {
    dead_letter out;
    for (const auto& each : record.headers())
        add_header(out, each.key, each.value);
    return out;
}

namespace {

struct part {
    std::string_view name;
    std::string_view text;
    int (*run)(const arguments&);
};
constexpr part parts[] = {
    {"list", "Count dead letters by topic and cause", dlq_list},
    {"show", "Print dead letters with their errors", dlq_show},
    {"replay", "Send dead letters back to their original topics", dlq_replay},
};

int usage(std::FILE* to) {
    help_page page{.usage = "weir dlq VERB [ARGUMENTS]",
                   .text =
                       "Inspects and replays dead letters, the records that a pipeline could not "
                       "process. `weir help dlq VERB` lists the options of a verb."};
    for (const auto& each : parts)
        page.verbs.push_back({std::string(each.name), std::string(each.text)});
    fmt::print(to, "{}", help_text(std::move(page)));
    return to == stdout ? exit_ok : exit_usage;
}

}  // namespace

int run_dlq(const arguments& given) {
    if (given.empty()) return usage(stderr);
    if (is_help_option(given[0])) return usage(stdout);
    for (const auto& each : parts) {
        if (each.name != given[0]) continue;
        std::signal(SIGPIPE, SIG_IGN);
        watch_stop_signals();
        return each.run({given.begin() + 1, given.end()});
    }
    fmt::print(stderr, "weir dlq: unknown verb '{}'\n", given[0]);
    return usage(stderr);
}

}  // namespace weir::cli::verbs
