weir_library(weir_smt cast.cpp cast_value.cpp chain.cpp condition.cpp date_format.cpp
  date_parser.cpp
  drop_headers.cpp extract_field.cpp field_path.cpp fields.cpp filter.cpp flatten.cpp
  header_from.cpp hoist_field.cpp insert_field.cpp insert_header.cpp json_text.cpp literal.cpp
  mask_field.cpp
  predicates.cpp regex_router.cpp replace_field.cpp set_schema_metadata.cpp
  step.cpp timestamp_converter.cpp timestamp_router.cpp value_to_key.cpp
  change_event.cpp name_rewriter.cpp object_builder.cpp value_hash.cpp
  # The work per record of these steps is in the line above.
  COLD changed_fields.cpp drop.cpp extract_row.cpp extract_topic.cpp header_to_value.cpp
  json_expander.cpp logical_router.cpp outbox_router.cpp partition_routing.cpp settings.cpp
  timezone_converter.cpp zone_shift.cpp
  LINK weir_data weir_json weir_regex weir_time)
