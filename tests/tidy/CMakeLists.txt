# The rules of STYLE that a program can check; tests/tidy/rules.toml holds them.
weir_add_test(tidy LABELS lint COMMAND ${WEIR_PYTHON} tests/tidy/tidy.py)
weir_add_test(lint_test LABELS lint COMMAND ${WEIR_PYTHON} tests/tidy/lint_test.py)

# What tests/lint.py needs from the release build.
add_library(weir_own_code MODULE EXCLUDE_FROM_ALL own_code.cpp argument_order.cpp)
target_include_directories(weir_own_code SYSTEM PRIVATE /usr/lib/llvm-19/include)
set_target_properties(weir_own_code PROPERTIES CXX_STANDARD 17)  # as LLVM's headers require
add_custom_target(weir_lint_inputs)
add_dependencies(weir_lint_inputs weir_own_code weir_protocol)
# Runs last: tests/run.sh has started the same work in the background.
weir_add_test(lint LABELS lint COMMAND nice tests/lint.py TIMEOUT 3000 PROPERTIES COST -1)
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  weir_add_test(code_size LABELS lint
                COMMAND ${WEIR_PYTHON} tests/tidy/code_size.py ${PROJECT_BINARY_DIR})
endif()
