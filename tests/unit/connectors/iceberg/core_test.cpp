// Goal: transforms, bounds and plans follow Iceberg's specification and docs/ICEBERG.md.
// Method: the specification's examples, tables of cases, and a seeded comparison with a map.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "connectors/iceberg/core/evolution.hpp"
#include "connectors/iceberg/core/maintenance_plan.hpp"
#include "connectors/iceberg/format/deletion_vector.hpp"
#include "connectors/iceberg/rows/cell_maker.hpp"
#include "connectors/iceberg/rows/key_index.hpp"

namespace weir::connectors::iceberg {
namespace {

using testing::ElementsAre;

column typed(std::string_view type, std::string name = "") {
    auto out = parse_type(type, {}).value();
    out.name = std::move(name);
    return out;
}

std::int64_t partition_of(const char* field, const char* type, std::string_view text) {
    data::arena memory;
    sink_cell cell;
    EXPECT_EQ(cell_maker().parse(text, typed(type), memory, cell), value_fit::exact);
    return static_cast<std::int64_t>(std::get<__int128>(
        partition_value(parse_partition_by(field)->front(), typed(type), cell.text())));
}

TEST(iceberg_partitions, hash_as_in_the_specification) {
    const std::tuple<const char*, const char*, std::int32_t> cases[] = {
        {"int", "34", 2017239379},
        {"bigint", "34", 2017239379},
        {"numeric(9,2)", "14.20", -500754589},
        {"numeric(30,2)", "14.20", -500754589},
        {"date", "2017-11-16", -653330422},
        {"timestamp", "2017-11-16T22:31:08", -2047944441},
        {"text", "iceberg", 1210000089},
        {"bytea", "\\x00010203", -188683207}};
    for (const auto& [type, text, hash] : cases)
        EXPECT_EQ(partition_of("bucket(2147483647, c)", type, text), hash & INT32_MAX) << type;
}

TEST(iceberg_partitions, round_down_before_1970) {
    for (const auto* each : {"year(c)", "months(c)", "day(c)", "HOUR(\"c\")"})
        EXPECT_EQ(partition_of(each, "timestamptz", "1969-12-31T23:59:59.999999Z"), -1) << each;
    EXPECT_EQ(partition_of("truncate(c, 10)", "int", "-1"), -10);
    EXPECT_EQ(partition_of("truncate(10, c)", "int", "-2147483648"), INT32_MAX - 1);
    EXPECT_EQ(partition_of("truncate(50, c)", "numeric(5,2)", "10.65"), 1050);
    for (const auto* wrong :
         {"week(c)", "bucket(c)", "bucket(0, c)", "a b", "day(c), hour(c)", "day(c"})
        EXPECT_FALSE(parse_partition_by(wrong)) << wrong;
}

TEST(iceberg_bounds, a_shortened_upper_bound_is_raised) {
    EXPECT_EQ(short_upper_bound(typed("text"), "aéz", 2), "aê");
    EXPECT_EQ(short_upper_bound(typed("text"), "a\uD7FFz", 2), "a\uE000");
    EXPECT_EQ(short_upper_bound(typed("text"), "a\U0010FFFFz", 2), "b");
    EXPECT_EQ(short_upper_bound(typed("bytea"), "\xff\xff\xff", 2), std::nullopt);
    EXPECT_EQ(short_upper_bound(typed("text"), "ab", 2), "ab");
}

TEST(iceberg_vectors, are_read_back_unless_they_are_damaged) {
    position_set deleted;
    for (const std::uint32_t each : {0U, 70'000U, UINT32_MAX})
        deleted.add(each);
    content_file file;
    auto blob = write_deletion_vector(deleted, file)
                    .substr(4, static_cast<std::size_t>(*file.content_bytes));
    position_set read;
    ASSERT_TRUE(read_deletion_vector(blob, read));
    EXPECT_EQ(read.positions(), deleted.positions());
    blob[blob.size() / 2] ^= 1;
    EXPECT_FALSE(read_deletion_vector(blob, read));
}

TEST(iceberg_evolution, follows_the_numbers_of_columns) {
    const auto defined = [](std::vector<wanted_column> columns) {
        return wanted_table{wanted_by::definition, std::move(columns)};
    };
    const auto first = evolve(
        {}, {},
        defined(
            {{typed("int", "a"), "7.1"}, {typed("int", "b"), "7.2"}, {typed("int", "c"), "7.3"}}),
        {});
    const auto later = defined({{typed("bigint", "b"), "7.1"},
                                {typed("text", "a"), "7.2"},
                                {typed("int", "c"), "7.4", "5"}});
    const auto kept = evolve(first.format, first.origins, later, {.keeps_dropped = true});
    std::vector<std::string> fields;
    fields.reserve(kept.format.schema.columns.size());
    for (const auto& each : kept.format.schema.columns)
        fields.push_back(std::to_string(each.id) + " " + each.name + " " + iceberg_type(each));
    EXPECT_THAT(fields, ElementsAre("1 b long", "4 a string", "3 c_former_3 int", "5 c int"));
    ASSERT_EQ(kept.fills.size(), 2);
    EXPECT_EQ(kept.fills[0].former->id, 2);
    EXPECT_EQ(kept.fills[1].constant, "5");
    EXPECT_TRUE(evolve(kept.format, kept.origins, later, {.keeps_dropped = true}).steps.empty());
    EXPECT_EQ(evolve(first.format, first.origins, later, {}).format.schema.columns.size(), 3);
}

TEST(iceberg_maintenance, rewrites_a_row_only_a_few_times) {
    constexpr std::int64_t commit_bytes = 100'000;
    constexpr std::int64_t commits = 10'000;
    std::vector<content_file> files;
    std::int64_t rewritten = 0;
    for (std::int64_t commit = 0; commit < commits; ++commit) {
        files.push_back({.rows = 1, .bytes = commit_bytes});
        std::vector<merge_candidate> all(files.size());
        std::ranges::transform(files, all.begin(),
                               [](const auto& each) { return merge_candidate{&each}; });
        for (const auto& group : plan_merges(all, {10, 128 << 20})) {
            files.push_back({.rows = 1});
            for (const auto each : group)
                files.back().bytes += std::exchange(files[each].bytes, 0);
            rewritten += files.back().bytes;
        }
        std::erase_if(files, [](const auto& each) { return each.bytes == 0; });
        ASSERT_LT(
            std::ranges::count_if(files, [](const auto& each) { return each.bytes <= 64 << 20; }),
            10);
    }
    EXPECT_LT(rewritten, 12 * commits * commit_bytes);
}

TEST(iceberg_maintenance, expires_by_the_time_of_the_successor_and_spares_tags) {
    table_metadata table{.current = 4, .other_refs = {1}};
    for (std::int64_t id = 1; id <= 4; ++id)
        table.snapshots[id] = {id, id - 1, id, id * 1000, "", {{run_property, "r"}}};
    EXPECT_THAT(expired_snapshots(table, {1000, 9}, 4999), ElementsAre(2));
    EXPECT_THAT(expired_snapshots(table, {9000, 2}, 4999), ElementsAre(2, 3));
    EXPECT_THAT(expired_snapshots(table, {0, 1}, 99'000), ElementsAre());
    const auto removed = table.snapshots.extract(2).mapped();
    EXPECT_THAT(snapshots_to_spare(table, {&removed, 1}),
                ElementsAre(table.find(1), table.find(3)));
    table.properties["gc.enabled"] = "FALSE";
    EXPECT_THAT(expired_snapshots(table, {1, 1}, 99'000), ElementsAre());
}

TEST(iceberg_key_index, equals_a_multimap_in_memory_and_in_a_file) {
    index_room room{20'000, testing::TempDir()};
    key_index index(room);
    std::multimap<std::uint64_t, row_place> model;
    base::prng random(1);
    for (std::uint32_t step = 0, file = 1; step < 30'000; ++step) {
        const auto key = random.below(step % 2 == 0 ? 5000 : 10);
        const sink_cell row[] = {sink_cell::of({reinterpret_cast<const char*>(&key), sizeof(key)})};
        const auto hash = row_identity{{0}}.hash_of(row);
        if (step % 4000 == 3999) {
            const auto retired = file++ - random.below(2);
            index.retire(static_cast<std::uint32_t>(retired));
            std::erase_if(model, [&](const auto& each) { return each.second.file == retired; });
        } else if (random.below(5) < 3) {
            ASSERT_TRUE(index.reserve(1));
            index.insert(hash, model.emplace(key, row_place{file, step})->second);
        } else {
            const auto [begin, end] = model.equal_range(key);
            const auto place = index.take(hash);
            const auto found =
                std::find_if(begin, end, [&](const auto& each) { return each.second == place; });
            ASSERT_TRUE(place ? found != end : begin == end) << step;
            if (place) model.erase(found);
        }
    }
    EXPECT_EQ(room.memory_bytes_left, 20'000) << "it has moved to a file";
}

}  // namespace
}  // namespace weir::connectors::iceberg
