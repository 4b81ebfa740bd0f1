weir_test(api_test fetch_session_test.cpp follower_session_test.cpp LINK weir_api)
