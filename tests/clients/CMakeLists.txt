# The clients of the field against the release build's program; each test is skipped, loudly, where
# its toolchain is absent.
if(WEIR_SANITIZE OR WEIR_FUZZ)
  return()
endif()

function(weir_client_test name seconds)
  add_test(NAME clients_${name} COMMAND /usr/bin/python3 ${ARGN}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(clients_${name} PROPERTIES TIMEOUT ${seconds} LABELS clients
    SKIP_RETURN_CODE 77
    ENVIRONMENT "WEIR_BIN=$<TARGET_FILE:weir>;PYTHONDONTWRITEBYTECODE=1")
endfunction()

foreach(library java go/franz_go go/kafka_go go/sarama node/kafkajs node/platformatic
                python/aiokafka python/confluent python/kafka_python rust)
  get_filename_component(name ${library} NAME)
  weir_client_test(${name} 900 tests/clients/scenario_test.py ${library})
endforeach()
foreach(library java java/older go/franz_go go/sarama node/kafkajs rust)
  get_filename_component(name ${library} NAME)
  weir_client_test(exactly_once_${name} 300 tests/clients/exactly_once_test.py ${library})
endforeach()
weir_client_test(busy_transactions 600 tests/clients/busy_transactions_test.py)
weir_client_test(connect 300 tests/clients/connect_test.py)
weir_client_test(streams 300 tests/clients/streams_test.py)
weir_client_test(transactions 300 tests/clients/transactions_test.py)
weir_client_test(consumer_groups 600 tests/clients/consumer_groups_test.py)
weir_client_test(tools 600 tests/clients/tools_test.py)
weir_client_test(cross 900 tests/clients/cross_test.py)
set_tests_properties(clients_busy_transactions PROPERTIES PROCESSORS 2)
