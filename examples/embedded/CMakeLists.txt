# A program with an embedded broker. A copy of this folder takes Weir from one of these places:
#   cmake -B build                        an installed Weir (see CMAKE_PREFIX_PATH)
#   cmake -B build -DWEIR_GIT_URL=URL     a git repository of Weir, compiled with GCC 16 or clang 19
cmake_minimum_required(VERSION 3.25...4.4)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
project(embedded LANGUAGES CXX)

set(WEIR_GIT_URL "" CACHE STRING "The git repository to fetch Weir from")
set(WEIR_GIT_TAG main CACHE STRING "The branch, tag or commit to fetch")
if(WEIR_GIT_URL)
  include(FetchContent)
  FetchContent_Declare(weir GIT_REPOSITORY ${WEIR_GIT_URL} GIT_TAG ${WEIR_GIT_TAG})
  FetchContent_MakeAvailable(weir)
elseif(NOT TARGET weir::broker)
  find_package(weir 0.1 REQUIRED COMPONENTS broker)
endif()

add_executable(embedded main.cpp)
target_link_libraries(embedded PRIVATE weir::broker)

enable_testing()
add_test(NAME embedded_example COMMAND embedded)
set_tests_properties(embedded_example PROPERTIES TIMEOUT 60)
