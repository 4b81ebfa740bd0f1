weir_test(smt_test chain_test.cpp condition_test.cpp formats_test.cpp debezium_test.cpp
  LINK weir_smt weir_converters)
