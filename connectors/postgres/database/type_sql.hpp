// type_sql: SQL for queries that descend into nested types. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::connectors::postgres {

// A FROM item with the types directly within the pg_type `n`, an array, domain, range or composite
// type. `name` and `rank` have one element for an attribute, and are otherwise empty.
inline constexpr std::string_view parts_of_type = R"(LATERAL (SELECT * FROM (
  SELECT unnest(ARRAY[n.typelem, n.typbasetype]), '{}'::name[], '{}'::int[] UNION ALL
  SELECT rngsubtype, '{}', '{}' FROM pg_range r WHERE n.typtype IN ('r', 'm')
  AND n.oid::text IN (rngtypid::text, to_jsonb(r) ->> 'rngmultitypid') UNION ALL
  SELECT atttypid, ARRAY[attname], ARRAY[attnum::int] FROM pg_attribute
  WHERE attrelid = n.typrelid AND attnum > 0 AND NOT attisdropped) found(id, name, rank)
  WHERE id <> 0) part)";

// The attribute names of the composite types within the pg_type `t`; null if it has none. Values
// are printed without these names.
inline std::string attributes_of_type() {
    return R"((
  WITH RECURSIVE nested AS (SELECT t.oid AS id, '{}'::name[] AS path, '{}'::int[] AS place UNION ALL
    SELECT part.id, path || part.name, place || part.rank
    FROM nested JOIN pg_type n ON n.oid = nested.id, )" +
           std::string(parts_of_type) + R"()
  SELECT string_agg(array_to_string(path, '.'), ', ' ORDER BY place)
  FROM (SELECT DISTINCT path, place FROM nested WHERE path <> '{}') paths))";
}

// A WITH clause: `nested` has the `id` of the pg_type `t` and of each type within it.
inline std::string with_nested_types() {
    return R"(
  WITH RECURSIVE nested AS (SELECT t.oid AS id UNION
    SELECT part.id FROM nested JOIN pg_type n ON n.oid = nested.id, )" +
           std::string(parts_of_type) + ")";
}

// The labels of the enums within the pg_type `t`; null if it has none.
inline std::string labels_of_type() {
    return "(" + with_nested_types() + R"(
  SELECT string_agg(enumlabel, ', ' ORDER BY enumtypid::regtype::text COLLATE "C", enumsortorder)
  FROM pg_enum JOIN nested ON enumtypid = id))";
}

// Whether the pg_type `t` is or contains money.
inline std::string type_has_money() {
    return "EXISTS (" + with_nested_types() + " SELECT FROM nested WHERE id = 'money'::regtype)";
}

}  // namespace weir::connectors::postgres
