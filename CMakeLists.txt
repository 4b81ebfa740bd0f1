# Weir: one program for data integration and change data capture.
# Each folder that has a CMakeLists.txt is one library; what it may link is what tests/tidy allows.
# The Debian packages and the image are built with Debian 12's CMake 3.25.
cmake_minimum_required(VERSION 3.25...4.4)
file(STRINGS base/version.hpp version REGEX "version = ")
string(REGEX MATCH "[0-9]+[.][0-9]+[.][0-9]+" version "${version}")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS base/version.hpp)
project(weir VERSION ${version} LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(WEIR_SANITIZE "" CACHE STRING "Sanitizers, comma separated, as clang names them")
option(WEIR_FUZZ "Build the libFuzzer targets" OFF)
option(WEIR_PROGRAM "As a subproject, also build the program and its connectors" OFF)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
include(cmake/toolchain.cmake)
include(cmake/folder.cmake)
include(cmake/tests.cmake)

# As a subproject (FetchContent), Weir has no tests, examples or install rules.
set(folders base config broker/protocol broker/io broker/io/asio broker/log broker/raft
            broker/controller broker/replication broker/coordinator broker/network broker/api
            broker/security broker/rpc broker/server connect/sdk)
if(PROJECT_IS_TOP_LEVEL OR WEIR_PROGRAM)
  list(APPEND folders base/compress broker/client connect/limits connect/data connect/converters
       connect/plugin connect/pipeline connect/configs connect/kafka connect/worker/errors
       connect/stores connect/worker/state connect/worker connect/herder/offsets
       connect/herder/changes connect/herder connect/http connect/rest connect/configs/migration
       connect/avro connect/cdc connect/files connect/registry/core connect/registry transforms/smt
       transforms/sql transforms/streams transforms/views connectors/file connectors/generator
       connectors/http connectors/iceberg connectors/prometheus connectors/postgres
       connectors/mysql cli)
endif()
if(PROJECT_IS_TOP_LEVEL)
  enable_testing()
  list(APPEND folders examples/embedded tests/support tests/conformance tests/unit tests/property
       tests/golden tests/fuzz tests/integration tests/clients tests/differential
       tests/sim tests/bench tests/tidy)
endif()
foreach(folder ${folders})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
include(cmake/unity.cmake)
include(cmake/precompiled.cmake)
include(cmake/system_headers.cmake)
if(PROJECT_IS_TOP_LEVEL)
  include(cmake/install.cmake)
endif()
