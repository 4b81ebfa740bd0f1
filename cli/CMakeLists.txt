weir_library(weir_help COLD help.cpp)
weir_library(weir_standard_io output.cpp COLD stop_signals.cpp LINK weir_base)
add_subdirectory(admin)
add_subdirectory(client)
add_subdirectory(tools)
add_subdirectory(verbs)
add_subdirectory(console)

weir_library(weir_config_files COLD config_files.cpp LINK weir_config weir_limits)
weir_library(weir_broker_verb COLD broker.cpp fetch_url.cpp process.cpp
  run_signals.cpp
  LINK weir_http_client weir_config_files weir_server)

add_executable(weir main.cpp tool.cpp pipeline/file_planner.cpp pipeline/run.cpp
  pipeline/node_link.cpp pipeline/service.cpp pipeline/worker_setup.cpp)
target_include_directories(weir PRIVATE ${PROJECT_SOURCE_DIR})
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  target_compile_options(weir PRIVATE ${WEIR_COLD_OPTIONS})
endif()
target_link_libraries(weir PRIVATE weir_broker_verb
  weir_console weir_tools weir_trace weir_verbs weir_pipeline
  weir_herder weir_rest weir_http weir_smt)
weir_prefer_optimized_instances(weir)
# The plugins are in a folder beside the program.
get_property(connectors GLOBAL PROPERTY WEIR_CONNECTORS)
add_dependencies(weir ${connectors})
get_property(optional GLOBAL PROPERTY WEIR_OPTIONAL_CONNECTORS)
list(TRANSFORM optional PREPEND weir_plugin_)
add_custom_target(weir_with_all_connectors ALL)
add_dependencies(weir_with_all_connectors weir ${optional})
# Beside the program: links with the names of Kafka's tools.
add_custom_command(TARGET weir POST_BUILD
  COMMAND $<TARGET_FILE:weir> tool --install $<TARGET_FILE_DIR:weir> VERBATIM)
