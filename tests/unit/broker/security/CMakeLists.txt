weir_test(security_test acl_advice_test.cpp authorizer_test.cpp LINK weir_security)
