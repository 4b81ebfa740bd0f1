// dialect: the `source` block, the transaction ids and the types of Debezium's connectors for MySQL
// and MariaDB. Pure.
#pragma once

#include "connect/cdc/events/dialect.hpp"
#include "connect/cdc/events/event_writer.hpp"
#include "connectors/mysql/model/binlog_point.hpp"
#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

// Where the events that are written next come from.
struct event_origin {
    std::string file = {};
    std::uint64_t offset = 0;
    std::int32_t row = 0;  // within its event
    // These apply only within a transaction.
    std::string commit_file = {};  // differs from `file` if XA PREPARE is in an earlier one
    std::string gtid = {};
    std::uint32_t server_id = 0;
    std::uint32_t thread = 0;
};

// For the field __lsn: a number that grows with the place.
inline cdc::lsn lsn_of(binlog_place place) {
    return {std::uint64_t{place.file} << 40U | place.offset};
}

class mysql_dialect final : public cdc::dialect {
  public:
    struct choices {
        bool is_mariadb = false;
        bool is_exact = false;
        bool has_precise_unsigned = false;
    };
    // `origin` outlives it.
    mysql_dialect(choices chosen, const event_origin& origin) : chosen_(chosen), origin_(origin) {}

    std::string_view connector() const override { return chosen_.is_mariadb ? "mariadb" : "mysql"; }
    field_list source_fields(const cdc::fixed_schemas& fixed,
                             cdc::schema_book& book) const override;
    void fill_source(std::span<weir_value> block, const cdc::change_origin& origin,
                     const cdc::fixed_schemas& fixed, arena& memory) override;
    std::string transaction_id(const cdc::transaction_context& in) const override;
    void sort_collections(std::span<std::pair<std::string, std::int64_t>> counts) const override;
    std::string place_text(const cdc::change_place& place) const override;
    cdc::codec native_codec(const cdc::column& of, const cdc::codec_tools& with) const override;

  private:
    choices chosen_;
    const event_origin& origin_;
};

struct source_settings;

// `origin` outlives the writer.
std::unique_ptr<cdc::event_writer> make_writer(const source_settings& settings, bool is_mariadb,
                                               std::string key_salt, const event_origin& origin);

}  // namespace weir::connectors::mysql
