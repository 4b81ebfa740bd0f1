# plugin.cpp has the entry symbol; it is in the plugin only.
set(source_files
  source/batch.cpp source/container_line.cpp source/content.cpp source/disk.cpp
  source/file_source.cpp source/format.cpp source/glob.cpp source/json_line.cpp
  source/log_time.cpp source/position.cpp source/reader.cpp source/text_encoding.cpp
  source/position_outbox.cpp source/scheduler.cpp source/scheduler_rest.cpp source/tracker.cpp
  source/unfinished.cpp)
set(sink_files sink/file_sink.cpp sink/parquet_file.cpp sink/partition_files.cpp sink/text_file.cpp)
set(cold_files
  sink/index.cpp sink/set_offsets.cpp source/named_position.cpp
  sink/appended_file.cpp sink/options.cpp sink/partition_lock.cpp sink/partition_store.cpp
  sink/bucket_writer.cpp sink/object_upload.cpp sink/partition_objects.cpp sink/sink_figures.cpp
  sink/sink_setup.cpp
  source/age_name.cpp source/align.cpp source/catalog.cpp source/catalog_links.cpp
  source/family.cpp source/generations.cpp source/lineage.cpp source/match.cpp source/missing.cpp
  source/options.cpp source/own_files.cpp source/reader_rotation.cpp source/reader_start.cpp
  source/name_filter.cpp source/relocation.cpp source/tracker_links.cpp source/watcher.cpp
  source/written_path.cpp sink/plan.cpp source/plan.cpp)

weir_connector(file ${source_files} ${sink_files} COLD ${cold_files}
  LINK weir_compress weir_files weir_regex)
# Tests replace these.
set_source_files_properties(source/disk.cpp source/watcher.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
