# Compiler, linker, warnings and sanitizers: one place, the same for every folder.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Weir needs GCC 16 or later; on a bare Debian 12, use clang++-19")
endif()

# With huge pages for its heap, the compiler is about a tenth faster.
set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1)
# With jemalloc, clang is another sixth faster. GCC has its own allocator.
find_library(WEIR_JEMALLOC libjemalloc.so.2)
if(WEIR_JEMALLOC AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER
    LD_PRELOAD=${WEIR_JEMALLOC} MALLOC_CONF=thp:always,dirty_decay_ms:-1)
endif()
# Checkouts share what one of them has compiled: paths are relative to the source directory.
# That is not possible with clang, whose precompiled headers contain absolute paths.
find_program(CCACHE ccache)
if(CCACHE AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER
    CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
    CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE})
endif()

add_compile_options(-pthread -Wall -Wextra -Werror -Wno-missing-field-initializers)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC takes the sources of a unity group for headers, which must not use private types.
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-Wno-subobject-linkage>)
  # These depend on the optimizer, and so may appear in library code with any update of GCC.
  add_compile_options(-Wno-error=maybe-uninitialized -Wno-error=array-bounds
                      -Wno-error=stringop-overflow -Wno-error=stringop-overread
                      -Wno-error=free-nonheap-object -Wno-error=invalid-pch)
  # The compiler collects its garbage only above 1 GiB. The output is the same.
  add_compile_options(--param=ggc-min-heapsize=1048576)
  add_link_options(-fuse-ld=lld -B/usr/lib/llvm-19/bin)
else()
  add_compile_options(-Wno-missing-designated-field-initializers)
  add_link_options(-fuse-ld=lld-19)
endif()
# The C library ignores the size that each inlined destructor would compute for operator delete.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -fno-sized-deallocation")
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")
# With sanitizers a build takes longer than its tests: optimization would cost more than it gives.
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
if(DEFINED ENV{WEIR_NO_LINE_NUMBERS})
  set(CMAKE_CXX_FLAGS_DEBUG "-O0")
endif()
set(WEIR_COLD_OPTIONS -Oz)  # for code off the data path

if(WEIR_SANITIZE)
  add_compile_options(-fsanitize=${WEIR_SANITIZE} -fno-omit-frame-pointer
                      -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${WEIR_SANITIZE})
endif()
if(WEIR_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# One compiler needs up to 1.5 GiB with sanitizers: limit parallel jobs by memory, not only cores.
cmake_host_system_information(RESULT WEIR_MEMORY_MIB QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR WEIR_COMPILE_JOBS "${WEIR_MEMORY_MIB} / 1536 + 1")
set_property(GLOBAL APPEND PROPERTY JOB_POOLS weir_compile=${WEIR_COMPILE_JOBS} weir_link=2)
set(CMAKE_JOB_POOL_COMPILE weir_compile)
set(CMAKE_JOB_POOL_LINK weir_link)
