# Weir: one program for data integration and change data capture.
# Each folder that has a CMakeLists.txt is one library; what it may link is what tests/tidy allows.
cmake_minimum_required(VERSION 3.25)
project(weir VERSION 0.1.0 LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(WEIR_SANITIZE "" CACHE STRING "Sanitizers, comma separated, as clang names them")
option(WEIR_FUZZ "Build the libFuzzer targets" OFF)

include(cmake/toolchain.cmake)
include(cmake/folder.cmake)

enable_testing()
foreach(folder base config broker/protocol broker/io broker/io/asio broker/log broker/raft
               broker/controller broker/replication broker/coordinator broker/rpc broker/client
               broker/network
               broker/api broker/server connect/data connect/converters connect/plugin
               connect/pipeline connect/kafka connect/errors connect/stores connect/worker
               connect/http transforms/smt transforms/sql transforms/streams
               connectors/file connectors/generator
               connectors/http connectors/prometheus connectors/postgres cli examples/embedded
               tests/support tests/conformance tests/unit tests/property tests/golden
               tests/fuzz tests/integration tests/clients tests/differential tests/chaos
               tests/bench tests/tidy)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
include(cmake/unity.cmake)
include(cmake/precompiled.cmake)
include(cmake/install.cmake)
