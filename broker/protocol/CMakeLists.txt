find_package(fmt REQUIRED)
add_subdirectory(codegen)

# One .cpp per message: the names follow from the schema files, which are listed here by glob.
file(GLOB_RECURSE schemas CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/schema/*.schema)
set(generated_root ${PROJECT_BINARY_DIR}/generated)
set(generated ${generated_root}/broker/protocol/messages/api_keys.cpp)
foreach(schema ${schemas})
  get_filename_component(stem ${schema} NAME_WE)
  file(STRINGS ${schema} api REGEX "^api " LIMIT_COUNT 1)
  if(api)
    string(REGEX REPLACE "^[0-9]+_" "" stem ${stem})
    list(APPEND generated ${generated_root}/broker/protocol/messages/${stem}_request.cpp
                          ${generated_root}/broker/protocol/messages/${stem}_response.cpp)
  else()
    list(APPEND generated ${generated_root}/broker/protocol/records/${stem}.cpp)
  endif()
endforeach()
add_custom_command(
  OUTPUT ${generated} ${generated_root}/broker/protocol/messages/json.cpp
         ${generated_root}/broker/protocol/messages/random.cpp
         ${generated_root}/broker/protocol/records/json.cpp
  COMMAND weir_codegen ${generated_root} ${schemas}
  DEPENDS weir_codegen ${schemas}
  COMMENT "Generating the protocol from its schemas" VERBATIM)

find_package(PkgConfig REQUIRED)
pkg_check_modules(codecs REQUIRED IMPORTED_TARGET zlib liblz4 libzstd)
set(data_messages ${generated})
set(other_messages ${generated})
list(FILTER data_messages INCLUDE REGEX "/(produce|fetch)_(request|response)\\.cpp$")
list(REMOVE_ITEM other_messages ${data_messages})
weir_library(weir_protocol
  error_codes.cpp wire.cpp record_batch.cpp record_reader.cpp batch_builder.cpp partitioner.cpp
  compression/codec.cpp compression/gzip.cpp compression/snappy.cpp compression/lz4.cpp
  compression/zstd.cpp ${data_messages}
  COLD formatters.cpp ${other_messages}
  LINK weir_base PkgConfig::codecs snappy)

# unity.py cannot read the generated files, which are small and share all their headers.
set_source_files_properties(${generated} PROPERTIES UNITY_GROUP generated)

# Durable records as JSON, for tools that show them. Messages of APIs are shown in tests only.
weir_library(weir_records_json
  COLD json_writer.cpp ${generated_root}/broker/protocol/records/json.cpp
  LINK weir_protocol)
