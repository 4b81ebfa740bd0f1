#include "connect/configs/iceberg_keys.hpp"

#include "base/text/ascii.hpp"

namespace weir::connect::configs {
namespace {

constexpr std::string_view auto_create_key = "iceberg.tables.auto-create-enabled";

bool has_word(table_draft& draft, std::string_view key, std::string_view word) {
    return base::equals_ignoring_case(draft.resolve(key, draft.effective(key)).value_or(""), word);
}

bool reads_plain_json(table_draft& draft) {
    constexpr std::string_view key = "value.converter.schemas.enable";
    if (!draft.effective("value.converter").empty()) return has_word(draft, key, "false");
    return base::equals_ignoring_case(trimmed_value(draft.context().worker_defaults, key), "false");
}

void set_creation(const std::string& table, table_draft& draft) {
    if (reads_plain_json(draft) && draft.effective("schema").empty())
        draft.error(auto_create_key, not_supported,
                    "the columns of JSON without a schema are not inferred; list them in "
                    "weir.schema, or if the table exists, remove this key");
    // The table's own key comes last, because it overrides the default.
    for (const auto& key : {std::string("iceberg.tables.default-partition-by"),
                            "iceberg.table." + table + ".partition-by"}) {
        if (const auto fields = draft.take(key); !fields.empty())
            draft.set({key, "partition_by." + table}, fields);
    }
    constexpr std::string_view prefix = "iceberg.tables.auto-create-props.";
    for (auto& each : draft.keys()) {
        if (!each.name.starts_with(prefix)) continue;
        each.is_used = true;
        const auto option = std::string("properties.").append(each.name.substr(prefix.size()));
        draft.set({each.name, option}, each.value);
    }
}

}  // namespace

void set_iceberg_table(const key_rule& rule, std::string_view names, table_draft& draft) {
    const auto table = draft.resolve(rule.key, names).value_or("");
    if (table.contains(','))
        return draft.error(rule.key, not_supported, "use a connector for each table");
    if (!table.contains('.') || table.contains('{'))
        return draft.error(rule.key, "must be NAMESPACE.TABLE; weir.table has placeholders");
    draft.set({rule.key, rule.option}, names);
    draft.take(auto_create_key);
    if (has_word(draft, auto_create_key, "true")) return set_creation(table, draft);
    draft.warn(auto_create_key, "is not true, but the sink creates the table if it is missing");
}

void set_client_credential(const key_rule& rule, std::string_view text, table_draft& draft) {
    // Skip the colons inside references such as ${env:NAME}.
    auto colon = text.find_first_of(":{");
    while (colon != text.npos && text[colon] == '{')
        colon = text.find_first_of(":{", text.find('}', colon));
    if (colon == text.npos)
        return draft.error(rule.key, "must be CLIENT_ID:SECRET, with the colon outside references");
    draft.set({rule.key, "auth.type"}, "oauth2");
    draft.set({rule.key, "auth.client_id"}, text.substr(0, colon));
    draft.set({rule.key, rule.option}, text.substr(colon + 1));
}

}  // namespace weir::connect::configs
