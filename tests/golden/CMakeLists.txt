set(json_source ${PROJECT_BINARY_DIR}/generated/broker/protocol/messages/json.cpp)
set_source_files_properties(${json_source} PROPERTIES GENERATED TRUE)
weir_test(golden_test messages_test.cpp batches_test.cpp partitioner_test.cpp ${json_source}
  LINK weir_records_json)
add_dependencies(golden_test weir_protocol)
weir_test(smt_golden_test smt_test.cpp notation.cpp LINK weir_smt weir_converters)

# The files of the last one, made again by Kafka's own classes.
if(NOT WEIR_SANITIZE AND NOT WEIR_FUZZ)
  weir_script_test(smt_java_test tests/golden/smt_tool/java_test.py FULL_ONLY LABELS kafka)
endif()
