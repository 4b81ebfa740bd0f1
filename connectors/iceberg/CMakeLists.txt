# plugin.cpp has the entry symbol; it is in the plugin only.
# Debian's CRoaring has no file for pkg-config. tests/setup.sh installs it together with xxHash.
weir_connector(iceberg OPTIONAL
  format/partitioning.cpp format/position_set.cpp format/scalar.cpp records/record_router.cpp
  records/record_shape.cpp records/row_mapping.cpp rows/cell_maker.cpp rows/column_bounds.cpp
  rows/key_index.cpp rows/row_codec.cpp table/file_merge.cpp table/file_writer.cpp
  table/row_store.cpp table/table_io.cpp
  COLD catalog/path_catalog.cpp catalog/rest_catalog.cpp catalog/rest_client.cpp
  core/commit_protocol.cpp core/evolution.cpp core/file_set.cpp core/ledger.cpp
  core/maintenance_plan.cpp core/metadata_update.cpp core/snapshot_plan.cpp format/avro_file.cpp
  format/deletion_vector.cpp format/manifest_reader.cpp format/manifest_writer.cpp
  format/metadata.cpp format/schema.cpp options.cpp records/column_watch.cpp records/table_set.cpp
  sink.cpp sink_setup.cpp storage/bucket_storage.cpp storage/directory_storage.cpp
  storage/storage_pool.cpp table/committer.cpp table/maintenance.cpp table/run_context.cpp
  table/table.cpp table/table_commit.cpp table/unused_files.cpp
  verify/catch_up.cpp verify/row_comparison.cpp verify/table_pair.cpp verify/verify.cpp
  LINK weir_avro_codec weir_cdc weir_compress weir_crc weir_files roaring MODULES libxxhash)
add_dependencies(weir_plugin_iceberg weir_plugin_lake)
