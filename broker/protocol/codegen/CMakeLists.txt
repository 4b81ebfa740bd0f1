# The host tool that turns broker/protocol/schema into C++.
add_executable(weir_codegen main.cpp parser.cpp types.cpp emit_header.cpp emit_source.cpp
  emit_json.cpp emit_random.cpp)
target_include_directories(weir_codegen PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(weir_codegen PRIVATE fmt::fmt)
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  target_compile_options(weir_codegen PRIVATE -Oz)  # as COLD sources
endif()
