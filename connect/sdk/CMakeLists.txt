# weir::sdk: the headers for connector plugins. This file works without the rest of the build, so a
# plugin can use it through FetchContent with SOURCE_SUBDIR connect/sdk.
get_filename_component(root ../.. ABSOLUTE)
add_library(weir_sdk INTERFACE)
add_library(weir::sdk ALIAS weir_sdk)
target_include_directories(weir_sdk SYSTEM INTERFACE ${root})
target_compile_features(weir_sdk INTERFACE cxx_std_20)
