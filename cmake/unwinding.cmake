# An exception without a handler ends the process before any destructor runs. The libraries below
# run on the broker's threads or below a tool's main function, where there is no handler. So the
# release build omits their unwinding code.
#
# -fno-exceptions would not do: it turns `throw` in inline library functions into abort(), and the
# linker may choose that copy for code that catches the exception.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Release" OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  return()
endif()

set(libraries
  weir_api weir_controller weir_controller_core weir_coordinator weir_group_core weir_log
  weir_network weir_raft weir_replication weir_rpc weir_security_core weir_transaction_core
  weir_record_tools weir_tool_support weir_tools weir_pipeline_forms weir_pipeline_tools
  weir_migration weir_records_json weir_state weir_task_runs)
# These also run below the HTTP server's handler. They hold no lock or descriptor, so an exception,
# which is a bug there, costs only the memory of the call.
list(APPEND libraries
  weir_avro_codec weir_avro_schema weir_client_core weir_config weir_configs weir_console_cluster
  weir_console_figures weir_converters weir_errors weir_herder_core weir_job_core weir_pipeline
  weir_protocol weir_registry_core weir_rest weir_smt weir_sql weir_streams weir_trace weir_views
  weir_worker_core)
# The same holds for these, which run below the plugin SDK's handler.
list(APPEND libraries weir_data weir_column_types weir_json weir_postgres_core weir_text)
list(TRANSFORM libraries APPEND _cold OUTPUT_VARIABLE cold_parts)
foreach(target ${libraries} ${cold_parts})
  if(NOT TARGET ${target})
    continue()
  endif()
  target_compile_options(${target} PRIVATE -fignore-exceptions)
  # The compiler would drop a handler without a warning.
  get_target_property(folder ${target} SOURCE_DIR)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  list(FILTER sources EXCLUDE REGEX "/generated/broker/")
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
    file(STRINGS ${source} handlers REGEX "} catch \\(")
    if(handlers)
      message(FATAL_ERROR "${source} has a catch block, but ${target} is compiled with "
                          "-fignore-exceptions. Move the file to another library.")
    endif()
  endforeach()
endforeach()
