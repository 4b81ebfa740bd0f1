find_package(ZLIB REQUIRED)
find_package(LibLZMA REQUIRED)
find_package(BZip2 REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)

# A plugin that needs only gzip links no other codec.
weir_plugin_library(weir_gzip gzip.cpp whole_gzip.cpp LINK ZLIB::ZLIB)
weir_plugin_library(weir_compress bzip2.cpp xz.cpp zstd.cpp
  LINK weir_gzip LibLZMA::LibLZMA BZip2::BZip2 ${ZSTD_LIBRARY})
