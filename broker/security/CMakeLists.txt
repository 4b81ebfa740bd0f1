find_package(OpenSSL REQUIRED)
weir_library(weir_security_core core/acl_set.cpp core/authorizer.cpp
  COLD core/acl.cpp core/acl_advice.cpp core/denial.cpp core/quota_ledger.cpp core/quota_set.cpp
  LINK weir_protocol)
weir_library(weir_security COLD client_login.cpp principal_rules.cpp
  sasl/client.cpp sasl/crypto.cpp sasl/key_set.cpp sasl/login.cpp sasl/scram.cpp sasl/server.cpp
  sasl/token_validator.cpp
  LINK weir_security_core weir_regex weir_tls OpenSSL::Crypto)
