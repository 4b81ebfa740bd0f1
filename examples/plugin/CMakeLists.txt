# A connector plugin. It needs only Weir's headers, from one of these places:
#   cmake -B build                        an installed Weir (see CMAKE_PREFIX_PATH)
#   cmake -B build -DWEIR_GIT_URL=URL     a git repository of Weir
#   cmake -B build -DWEIR_SDK_DIR=DIR     a directory that contains connect/sdk
cmake_minimum_required(VERSION 3.25...4.4)
project(ticks LANGUAGES CXX)

set(WEIR_GIT_URL "" CACHE STRING "The git repository to fetch Weir from")
set(WEIR_GIT_TAG main CACHE STRING "The branch, tag or commit to fetch")
set(WEIR_SDK_DIR "$ENV{WEIR_SDK_DIR}" CACHE PATH "A directory that contains connect/sdk")
if(WEIR_GIT_URL)
  include(FetchContent)
  FetchContent_Declare(weir GIT_REPOSITORY ${WEIR_GIT_URL} GIT_TAG ${WEIR_GIT_TAG}
                       SOURCE_SUBDIR connect/sdk)
  FetchContent_MakeAvailable(weir)
elseif(WEIR_SDK_DIR)
  add_library(weir::sdk INTERFACE IMPORTED)
  target_include_directories(weir::sdk INTERFACE ${WEIR_SDK_DIR})
  target_compile_features(weir::sdk INTERFACE cxx_std_20)
else()
  find_package(weir 0.1 REQUIRED)
endif()

add_library(ticks MODULE ticks.cpp)
target_link_libraries(ticks PRIVATE weir::sdk)
target_compile_options(ticks PRIVATE -Wall -Wextra)
# The file is named ticks.so and exports only the entry symbol.
set_target_properties(ticks PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden)
