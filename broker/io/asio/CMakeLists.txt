find_package(Boost 1.81 CONFIG REQUIRED)
find_package(Threads REQUIRED)
weir_library(weir_io_asio connector.cpp resolver.cpp inbox.cpp network.cpp shard.cpp
  LINK weir_io Boost::headers Threads::Threads)
