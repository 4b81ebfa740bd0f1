// The MySQL source's parsers: binlog events after a valid beginning, with their checksums repaired;
// binary JSON and its changes; statements, column types, GTID sets, DSNs and positions.
#include "base/compress/crc32.hpp"
#include "base/text/utf8.hpp"
#include "connect/sdk/outcome.hpp"
#include "connectors/mysql/binlog/constraints.hpp"
#include "connectors/mysql/server/column_type.hpp"
#include "connectors/mysql/server/dsn.hpp"
#include "connectors/mysql/source/position.hpp"
#include "connectors/mysql/values/binary_json.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/unit/connectors/mysql/binlog_rig.hpp"

namespace weir::fuzz {
namespace {

using namespace connectors::mysql;

enum : std::uint8_t { mysql_events, mariadb_events, json_input, text_input, input_kinds };

void try_events(input& from, bool is_mariadb) {
    binlog_rig rig(is_mariadb, {}, 300);
    while (!from.empty()) {
        auto bytes = text_of(from.take_piece());
        if (bytes.size() < event_header_size) return;
        std::string size;
        append_little(size, bytes.size() + 4, 4);
        append_little(bytes, base::crc32(bytes.replace(9, 4, size)), 4);
        if (!rig.add(bytes)) return;
    }
}

void try_text(const std::string& text) {
    const token_reader tokens(text, text.size() % 2 == 0 ? 0 : ~std::uint64_t{0}, "db");
    (void)read_statement(tokens);
    (void)read_cascading_keys(tokens);
    (void)read_constrained_columns(tokens);
    if (const auto column = parse_column_type(text); column && column->size <= 64)
        (void)parse_default(*column, text, default_form::value);
    (void)parse_dsn(text);
    if (const auto set = gtid_set::parse(text))
        require(gtid_set::parse(set->text()) == set && !set->encoded().empty());
    const auto partition = partition_of({"a", "b"});
    const weir_position stored[] = {{sdk::text(stream_partition), sdk::text(text)},
                                    {sdk::text(partition), sdk::text(text)}};
    (void)read_positions(stored);
    for (const auto* name : {"utf16", "utf16le", "utf32", "utf8mb4", "latin1"}) {
        arena memory;
        require(base::is_utf8(charset(name, 4).to_utf8(text, memory)));
    }
}

}  // namespace

std::vector<base::bytes> seeds() {
    using namespace std::string_view_literals;
    std::vector<base::bytes> made;
    for (const std::uint8_t kind : {mysql_events, mariadb_events}) {
        output events;
        events.put(kind);
        for (const auto& each : recorded_binlog(kind == mysql_events ? "8.4" : "mariadb"))
            events.put_piece(base::as_bytes(std::string_view(each).substr(0, each.size() - 4)));
        made.push_back(events.take());
    }
    made.push_back(output()
                       .put(std::uint8_t{json_input})
                       .put_piece(base::as_bytes("\0\1\0\x13\0\x0b\0\1\0\2\x0c\0a\1\0\7\0\5\1\0"sv))
                       .put_bytes(base::as_bytes("\1\6$.a[1]\3\5\2\0"sv))
                       .take());
    for (const std::string_view each :
         {"ALTER TABLE `a`.b ADD (c int), CHANGE d e text, RENAME TO f /*!50100 DROP PARTITION p "
          "*/",
          "CONSTRAINT k FOREIGN KEY (a) REFERENCES p (b) ON DELETE CASCADE", "enum('a''b','c')",
          "mysql://u:p@a:1,[::1]/d?ssl-mode=required",
          "11111111-1111-1111-1111-111111111111:1-5:tag:2",
          R"({"version":1,"reached":{"gtids":"0-1-2","pos":4},)"
          R"("definition":{"columns":[{"kind":"i"}],"key":[0]},"reads":[{"kind":"s"}]})"})
        made.push_back(
            output().put(std::uint8_t{text_input}).put_bytes(base::as_bytes(each)).take());
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir::fuzz;
    input from(data, size);
    const auto kind = from.take_uint8() % input_kinds;
    if (kind == text_input) {
        try_text(text_of(from.take_rest()));
    } else if (kind == json_input) {
        const auto document = text_of(from.take_piece());
        bool is_lossy = false;
        const auto text = json_text(document, text_of(from.take_rest()), is_lossy);
        require(!text || weir::base::is_utf8(*text));
    } else {
        try_events(from, kind == mariadb_events);
    }
    return 0;
}
