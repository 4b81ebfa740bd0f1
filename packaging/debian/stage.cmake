# Run by cpack after it has installed Weir in a staging directory and before it packs the files.
set(root ${CPACK_TEMPORARY_DIRECTORY})
set(here ${CMAKE_CURRENT_LIST_DIR})

# cmake --install skips these files if they were not built, but a package must be complete.
foreach(file bin/connector_check lib/libweir_broker.a share/man/man1/weir.1)
  if(NOT EXISTS ${root}/usr/${file})
    message(FATAL_ERROR "${file} is missing; build the target weir_installable before cpack")
  endif()
endforeach()

file(COPY ${here}/weir.service DESTINATION ${root}/lib/systemd/system)
file(COPY ${here}/node.toml ${here}/environment DESTINATION ${root}/etc/weir)
file(RENAME ${root}/usr/share/zsh/site-functions ${root}/usr/share/zsh/vendor-completions)
file(RENAME ${root}/usr/share/doc/weir/LICENSE ${root}/usr/share/doc/weir/copyright)
execute_process(COMMAND gzip -9n ${root}/usr/share/man/man1/weir.1 COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND ${CPACK_WEIR_STRIP} --strip-debug ${root}/usr/lib/libweir_broker.a
                COMMAND_ERROR_IS_FATAL ANY)

# cpack follows links when it computes Installed-Size. With relative links, it would count the
# program once per tool.
file(GLOB tools ${root}/usr/bin/kafka-*.sh)
foreach(tool ${tools})
  file(CREATE_LINK /usr/bin/weir ${tool} SYMBOLIC)
endforeach()

# Permissions must not depend on the builder's umask. Only systemd reads the passwords.
execute_process(COMMAND chmod -R u=rwX,go=rX ${root} COMMAND_ERROR_IS_FATAL ANY)
file(CHMOD ${root}/etc/weir/environment PERMISSIONS OWNER_READ OWNER_WRITE)

# Parquet's libraries are the package weir-lake, because they are twice the size of all the rest.
# The iceberg sink needs them, so it is there too.
set(lake ${root}-lake)
set(libraries usr/lib/weir/connectors/lake)
set(iceberg usr/lib/weir/connectors/iceberg.so)
# `weir check` prints this for the missing type.
file(WRITE ${root}/usr/lib/weir/connectors/iceberg.optional "install the package weir-lake")
file(CHMOD ${root}/usr/lib/weir/connectors/iceberg.optional
     PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
if(NOT EXISTS ${root}/${libraries}/libweir_parquet.so OR NOT EXISTS ${root}/${iceberg})
  message(STATUS "weir-lake is not packed; run tests/setup.sh --with all, and build again")
  file(REMOVE_RECURSE ${root}/${libraries} ${root}/${iceberg})
  return()
endif()
file(REMOVE_RECURSE ${lake})
file(MAKE_DIRECTORY ${lake}/usr/lib/weir/connectors)
file(RENAME ${root}/${libraries} ${lake}/${libraries})
file(RENAME ${root}/${iceberg} ${lake}/${iceberg})
file(COPY ${root}/usr/share/doc/weir/copyright DESTINATION ${lake}/usr/share/doc/weir-lake)
execute_process(COMMAND ${CPACK_WEIR_STRIP} ${lake}/${libraries}/libweir_parquet.so
                        ${lake}/${iceberg} COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND dpkg --print-architecture OUTPUT_VARIABLE architecture
                OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
configure_file(${here}/lake-control.in ${lake}/DEBIAN/control @ONLY)
execute_process(COMMAND chmod -R u=rwX,go=rX ${lake} COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND dpkg-deb -Zzstd --root-owner-group --build ${lake}
                        ${CPACK_PACKAGE_DIRECTORY} COMMAND_ERROR_IS_FATAL ANY)
