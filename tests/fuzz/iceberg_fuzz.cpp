// Any bytes as Iceberg's metadata, manifest, manifest list, deletion vector and partition_by: what
// is read can be planned with, and a manifest reads the same after it is written again.
#include "connectors/iceberg/core/file_set.hpp"
#include "connectors/iceberg/core/maintenance_plan.hpp"
#include "connectors/iceberg/core/metadata_update.hpp"
#include "connectors/iceberg/format/deletion_vector.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connectors::iceberg;

table_format sample_format() {
    table_format out{.version = 3, .last_column_id = 2};
    out.schema.columns = {{.name = "a b", .id = 1},
                          {.name = "d", .kind = column_kind::decimal, .precision = 5, .id = 2}};
    out.specs[0].fields = {{transform::identity, 0, 1, 1000, "a b"},
                           {transform::truncate, 10, 2, 1001, "d_trunc"}};
    return out;
}

void check_manifest(std::string_view bytes) {
    const auto format = sample_format();
    manifest first;
    if (!read_manifest(bytes, &format, first)) return;
    (void)file_set().adopt({std::make_shared<manifest>(first)}, true);
    manifest copy{.entries = first.entries};
    manifest second;
    require(read_manifest(write_manifest(copy, format).value(), &format, second));
    require(second.row_counts == first.row_counts && second.file_counts == first.file_counts);
}

void check_metadata(std::string_view text) {
    const auto table = read_metadata(json::parse(text).value_or(json()));
    if (!table) return;
    require(read_schema(schema_json(table->format.schema))->is_same(table->format.schema));
    (void)table->format.partition_types(table->format.spec_id);
    (void)read_ledger(*table);
    require(std::ranges::count(expired_snapshots(*table, {1, 1}, 1000), table->current) == 0);
}

}  // namespace

std::vector<base::bytes> seeds() {
    const auto format = sample_format();
    const content_file file{.path = "/t/data/1.parquet",
                            .partition = {std::string("x"), __int128{-10}},
                            .rows = 2,
                            .lower_bounds = {{1, "x"}},
                            .split_offsets = {4}};
    auto listed = std::make_shared<manifest>(
        manifest{.path = "/t/m.avro", .entries = {{.file = std::make_shared<content_file>(file)}}});
    const auto entries = write_manifest(*listed, format).value();
    const snapshot made{.id = 7, .sequence = 1, .manifest_list = "/t/l.avro"};
    const auto first = first_metadata({format, {}}, {"u", "/t"}, 1);
    const auto request =
        plan_commit({}, read_metadata(first).value(),
                    {format, &made, ledger_properties({"lake", {{{"t", 0}, {1, 2}}}}, "r", 7)});
    position_set deleted;
    deleted.add(5);
    content_file vector;
    const auto puffin = write_deletion_vector(deleted, vector);
    return {base::to_bytes(entries), base::to_bytes(write_manifest_list({listed}, made, 3)),
            base::to_bytes(updated_metadata({"", first}, request, 2)->dump()),
            base::to_bytes(puffin.substr(4, static_cast<std::size_t>(*vector.content_bytes))),
            base::to_bytes("day(\"a b\"), bucket(16, id), c")};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir::connectors::iceberg;
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    weir::fuzz::check_manifest(bytes);
    weir::fuzz::check_metadata(bytes);
    (void)read_manifest_list(bytes);
    (void)parse_partition_by(bytes);
    position_set deleted;
    (void)read_deletion_vector(bytes, deleted);
    return 0;
}
