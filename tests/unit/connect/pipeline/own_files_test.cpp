// Goal: a source of files learns which files Weir itself writes.
// Method: pipelines with a source and a sink whose options say that they are about files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connect/sdk/plugin.hpp"
#include "tests/unit/connect/pipeline/reading.hpp"

namespace weir::connect::pipeline {
namespace {

constexpr sdk::option source_options[] = {{.name = "paths", .reads_files = true}};
constexpr sdk::option sink_options[] = {{.name = "path", .writes_files = true}};

struct reads_files : sdk::source {
    static sdk::outcome create(const sdk::host&, const sdk::settings&,
                               std::span<const weir_position>, std::unique_ptr<sdk::source>&) {
        return sdk::ok();
    }
    sdk::outcome poll(std::chrono::milliseconds, sdk::source_batch&) override { return sdk::ok(); }
};

struct writes_files : sdk::sink {
    static sdk::outcome create(const sdk::host&, const sdk::settings&, weir_sink_wish&,
                               std::unique_ptr<sdk::sink>&) {
        return sdk::ok();
    }
    sdk::outcome put(std::span<const weir_record>, std::span<weir_result>) override {
        return sdk::ok();
    }
};

std::vector<std::string> own_files_of(const std::string& component, const std::string& text) {
    auto connectors = test_connectors();
    connectors.add(sdk::source_of<reads_files>("files", "1", "Reads.", source_options));
    connectors.add(sdk::sink_of<writes_files>("files", "1", "Writes.", sink_options));
    const auto read = read_pipeline(
        read_files({{.name = "p", .text = text, .sources = {}}}),
        {.connectors = connectors, .own_files = {"/var/log/weir.log"}, .home = "/ann"});
    EXPECT_THAT(texts_of(read.errors), testing::IsEmpty());
    for (const auto& each : read.result.components) {
        if (each.name == component) return each.settings.own_files();
    }
    return {"no such component"};
}

TEST(own_files, are_the_data_the_log_and_what_sinks_write) {
    const std::string text = R"(
        [node]
        data_dir = "state"
        [source.in]
        type = "files"
        topic = "t"
        paths = "**/*.log"
        [source.clock]
        type = "ticks"
        topic = "t"
        [sink.out]
        type = "files"
        from = ["t", "shop.*"]
        path = "out/{topic}/{ts:%Y}/{partition}-{offset:20}.log"
        [sink.keys]
        type = "files"
        from = ["t"]
        path = "{key}.log"
    )";
    EXPECT_THAT(
        own_files_of("in", text),
        testing::ElementsAre("/var/log/weir.log", "state/**", "out/t/[0-9]*/[0-9]*-[0-9]*.log",
                             "out/shop.*/[0-9]*/[0-9]*-[0-9]*.log", "*.log"));
    EXPECT_THAT(own_files_of("clock", text), testing::IsEmpty());
}

TEST(own_files, restart_only_a_source_that_could_read_them) {
    auto connectors = test_connectors();
    connectors.add(sdk::source_of<reads_files>("files", "1", "Reads.", source_options));
    connectors.add(sdk::sink_of<writes_files>("files", "1", "Writes.", sink_options));
    const auto source_beside = [&](const std::string& path) {
        const auto text =
            "[source.in]\ntype = 'files'\ntopic = 't'\npaths = '/d/*'\n"
            "[sink.out]\ntype = 'files'\nfrom = ['u']\npath = '" +
            path + "'\n";
        const auto read = read_pipeline(read_files({{.name = "p", .text = text, .sources = {}}}),
                                        {.connectors = connectors});
        EXPECT_THAT(texts_of(read.errors), testing::IsEmpty());
        return *std::ranges::find(read.result.components, "in", &component::name);
    };
    EXPECT_TRUE(source_beside("/e/a.log").same_as(source_beside("/f/a.log")));
    EXPECT_FALSE(source_beside("/e/a.log").same_as(source_beside("/d/a.log")));
}

TEST(own_files, of_many_sinks_are_those_that_the_paths_can_match) {
    std::string text = "source.in = { type = 'files', topic = 't', paths = '7/**/*.{log,txt}' }\n";
    for (int number = 0; number < 80; ++number) {
        const auto id = std::to_string(number);
        text.append("sink.s").append(id).append(" = { type = 'files', from = 't', path = '");
        text.append(id).append("/a/{partition}.log' }\n");
    }
    EXPECT_THAT(own_files_of("in", text),
                testing::ElementsAre("/var/log/weir.log", "data/**", "7/a/[0-9]*.log"));
}

TEST(own_files, are_found_however_a_path_is_written) {
    const std::string text = R"(
        [source.in]
        type = "files"
        topic = "t"
        paths = "**/*.log"
        [sink.a]
        type = "files"
        from = ["t"]
        path = "~/%Y-%m-%d/${topic}-{{ partition }}-%{+yyyy}.log"
    )";
    EXPECT_THAT(own_files_of("in", text),
                testing::Contains("/ann/[0-9]*-[0-9]*-[0-9]*/t-[0-9]*-*.log"));
}

}  // namespace
}  // namespace weir::connect::pipeline
