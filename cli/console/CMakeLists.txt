set(archive ${CMAKE_CURRENT_BINARY_DIR}/page_archive.c)
add_custom_command(OUTPUT ${archive}
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/embed.py
          ${PROJECT_SOURCE_DIR}/cli/console/page ${archive}
  DEPENDS embed.py DEPFILE ${archive}.d VERBATIM)
add_library(weir_console_page STATIC ${archive})

weir_library(weir_console_figures
  COLD pipeline/component.cpp pipeline/graph.cpp pipeline/history.cpp pipeline/problems.cpp
       pipeline/reading.cpp
  LINK weir_client_forms weir_pipeline weir_worker)

weir_library(weir_console_cluster
  COLD cluster/node_reports.cpp cluster/stop_risks.cpp cluster/queries.cpp cluster/topic_reports.cpp
  LINK weir_client_forms weir_admin)

weir_library(weir_job_core COLD job_request.cpp job_result.cpp LINK weir_base weir_json)

weir_library(weir_console
  COLD routes.cpp admin.cpp page_files.cpp rights_source.cpp session.cpp
       pipeline/handlers.cpp pipeline/monitor.cpp cluster/handlers.cpp
       job_child.cpp job_process.cpp job_routes.cpp job_table.cpp
  LINK weir_console_cluster weir_console_figures weir_console_page weir_job_core
       weir_rest weir_server weir_trace)
if(WEIR_SANITIZE)
  set_source_files_properties(job_child.cpp PROPERTIES COMPILE_DEFINITIONS WEIR_SANITIZED)
endif()
