find_package(OpenSSL REQUIRED)
weir_plugin_library(weir_files path_template.cpp record_fields.cpp rows.cpp value_text.cpp
  table/record_table.cpp table/key_watch.cpp table/record_values.cpp table/shredder.cpp
  table/value_converter.cpp
  COLD spill_file.cpp written_path.cpp parquet/library.cpp table/column.cpp table/column_batch.cpp
       table/table_layout.cpp table/typed_field.cpp s3/aws_text.cpp s3/credential_chain.cpp
       s3/object_store.cpp s3/options.cpp s3/signature.cpp s3/transport.cpp
       posix_disk.cpp table/table_options.cpp
  LINK weir_bounded_file weir_data weir_limits weir_http_access OpenSSL::Crypto ${CMAKE_DL_LIBS})
set(lake_sources parquet/reader.cpp parquet/writer.cpp)
include(${PROJECT_SOURCE_DIR}/cmake/lake.cmake)
