// iceberg_keys: the keys of Connect's Iceberg sinks that one rule cannot translate. Pure.
#pragma once

#include "connect/configs/table_draft.hpp"

namespace weir::connect::configs {

// Sets the table, and the partitions and properties with which it is created.
void set_iceberg_table(const key_rule& rule, std::string_view names, table_draft& draft);
// Splits CLIENT_ID:SECRET.
void set_client_credential(const key_rule& rule, std::string_view text, table_draft& draft);

}  // namespace weir::connect::configs
