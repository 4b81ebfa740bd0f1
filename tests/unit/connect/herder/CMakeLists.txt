weir_test(herder_core_test core_test.cpp precedence_test.cpp LINK weir_herder_core)
