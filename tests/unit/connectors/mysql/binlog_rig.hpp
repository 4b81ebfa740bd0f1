// binlog_rig: feeds events to an assembler, and writes its transactions as lines of text. The
// events that real servers wrote are in tests/golden/data/mysql_binlog.
#pragma once

#include <fstream>
#include <string>
#include <vector>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connectors/mysql/binlog/assembler.hpp"
#include "connectors/mysql/binlog/rows.hpp"
#include "tests/unit/connectors/postgres/source/stream/spill_memory.hpp"

namespace weir::connectors::mysql {

inline std::vector<std::string> recorded_binlog(const std::string& version) {
    std::vector<std::string> out;
    std::ifstream file("tests/golden/data/mysql_binlog/" + version + ".txt");
    for (std::string hex; file >> hex;)
        out.push_back(base::from_hex(hex).value_or(""));
    return out;
}

class binlog_rig {
  public:
    binlog_rig(bool is_mariadb, stream_start start, std::uint64_t memory_bytes = 1 << 20)
        : is_mariadb_(is_mariadb),
          log_(spill, memory_bytes),
          stream(with_dialect(std::move(start)), log_,
                 {.find_table =
                      [](std::string_view body) {
                          return std::make_shared<const table_interest>(
                              read_mapped_name(body).value_or(table_name()), true, true);
                      },
                  .to_utf8 = [](std::string text, std::uint32_t) { return text; }}) {}

    // Adds a line to `lines` for each DDL, row and gap, and "end" after each transaction with one.
    result<> add(std::string_view bytes) {
        if (auto added = stream.add(bytes); !added || stream.committed() == nullptr) return added;
        const auto count = lines.size();
        const auto& committed = *stream.committed();
        for (const auto& each : committed.ddl)
            lines.push_back("ddl " + base::join(each.tables, " ",
                                                [](const auto& name) { return name.text(); }));
        for (const auto& each : committed.missing)
            lines.push_back(each.table.value_or(table_name()).text() + " " + each.reason);
        for (auto next = stream.next_event(); next && *next; next = stream.next_event()) {
            if (auto read = read_logged(**next); !read) return read;
        }
        if (lines.size() > count) lines.emplace_back("end");
        last_gtid = committed.id.text();
        stream.finish();
        return {};
    }

    std::vector<std::string> lines;
    std::string last_gtid;
    postgres::spill_memory spill;

  private:
    stream_start with_dialect(stream_start start) const {
        start.is_mariadb = is_mariadb_;
        return start;
    }
    result<> read_map(std::string_view body) {
        auto map = read_table_map(body, is_mariadb_);
        if (!map) return pass(map);
        constexpr std::uint32_t binary_collation = 63;
        auto definition = definition_of(*map, [&](std::uint32_t collation) {
            return collation == binary_collation ? &binary_ : &utf8_;
        });
        layout_ = {map->columns, *definition};
        for (const auto& each : definition->columns)
            layout_.charsets.push_back(each.charset.empty() ? nullptr : &utf8_);
        return {};
    }
    result<> read_logged(const cdc::logged_message& logged) {
        const auto next = *read_event(logged.bytes);
        if (next.type == event_type::table_map) return read_map(next.body.substr(table_map_prefix));
        const auto rows = *read_rows_event(next);
        if (layout_.stored.empty() || !cursor_.open(rows, layout_))
            return fail("the rows do not fit");
        while (!cursor_.at_end()) {
            if (!cursor_.next()) return fail("a row is damaged");
            auto& line = lines.emplace_back(1, static_cast<char>(rows.op));
            for (const auto& each : cursor_.after().empty() ? cursor_.before() : cursor_.after()) {
                if (each.is != cdc::cell::kind::null) line.append("|").append(each.data);
            }
        }
        return {};
    }

    bool is_mariadb_;
    charset utf8_{"utf8mb4", 4};
    charset binary_{"binary", 1};
    row_layout layout_;
    row_cursor cursor_;
    cdc::transaction_log log_;

  public:
    assembler stream;
};

}  // namespace weir::connectors::mysql
