# Rules for cmake --install, in the components program, sdk and broker (docs/DEPLOYMENT.md).
# The target weir_installable builds all of it. Files marked OPTIONAL are skipped if only the target
# weir was built, and the component sdk needs no build.
set(packaging ${PROJECT_SOURCE_DIR}/packaging)
set(generated ${PROJECT_BINARY_DIR}/packaging)

# program. The connectors are in lib on every platform: the program looks there.
install(TARGETS weir RUNTIME DESTINATION bin COMPONENT program)
get_property(connectors GLOBAL PROPERTY WEIR_CONNECTORS)
install(TARGETS ${connectors} LIBRARY DESTINATION lib/weir/connectors COMPONENT program)
get_property(optional GLOBAL PROPERTY WEIR_OPTIONAL_CONNECTORS)
foreach(name ${optional})
  if(TARGET weir_connector_${name})  # its libraries are installed
    install(TARGETS weir_plugin_${name} LIBRARY DESTINATION lib/weir/connectors COMPONENT program
            OPTIONAL)
  endif()
endforeach()
# Empty unless it was built. packaging/debian/stage.cmake moves it to the package weir-lake.
install(DIRECTORY ${PROJECT_BINARY_DIR}/bin/connectors/lake DESTINATION lib/weir/connectors
        COMPONENT program PATTERN build_command EXCLUDE)
# An installation may have outdated copies in bin/connectors. Other plugins there keep working.
foreach(connector ${connectors})
  set(copy "\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/bin/connectors/$<TARGET_FILE_NAME:${connector}>")
  install(CODE "file(REMOVE \"${copy}\")" COMPONENT program)
endforeach()
file(STRINGS cli/tools/tools.tbl tools REGEX "^X")
list(TRANSFORM tools REPLACE "^X\\(\"([^\"]+)\".*" "$<TARGET_FILE_DIR:weir>/\\1.sh")
install(FILES ${tools} DESTINATION bin COMPONENT program)
install(FILES LICENSE DESTINATION share/doc/weir COMPONENT program)
install(DIRECTORY docs/ DESTINATION share/doc/weir COMPONENT program)
install(DIRECTORY examples/plugin examples/embedded DESTINATION share/weir/examples
        COMPONENT program PATTERN build EXCLUDE PATTERN data EXCLUDE)
install(DIRECTORY dashboards DESTINATION share/weir COMPONENT program)

install(CODE "execute_process(COMMAND ${Python3_EXECUTABLE} \"${packaging}/doc_links.py\"
              \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\" COMMAND_ERROR_IS_FATAL ANY)"
        COMPONENT program)
add_custom_command(OUTPUT ${generated}/weir.1 ${generated}/weir.bash ${generated}/weir.zsh
  COMMAND Python3::Interpreter ${packaging}/manual.py $<TARGET_FILE:weir> ${generated}
  DEPENDS weir ${packaging}/manual.py ${packaging}/weir.1.in ${packaging}/weir.bash.in
          ${packaging}/weir.zsh.in
  COMMENT "Generating the man page and the shell completions" VERBATIM)
install(FILES ${generated}/weir.1 DESTINATION share/man/man1 COMPONENT program OPTIONAL)
install(FILES ${generated}/weir.bash DESTINATION share/bash-completion/completions RENAME weir
        COMPONENT program OPTIONAL)
install(FILES ${generated}/weir.zsh DESTINATION share/zsh/site-functions RENAME _weir
        COMPONENT program OPTIONAL)

# broker
include(${CMAKE_CURRENT_LIST_DIR}/broker_library.cmake)
install(TARGETS weir_broker ARCHIVE DESTINATION lib COMPONENT broker OPTIONAL)
foreach(header ${broker_headers})
  cmake_path(GET header PARENT_PATH folder)
  install(FILES ${header} DESTINATION include/weir/${folder} COMPONENT broker)
endforeach()

# sdk
install(DIRECTORY connect/abi connect/sdk DESTINATION include/connect COMPONENT sdk
        FILES_MATCHING PATTERN "*.h" PATTERN "*.hpp")
install(TARGETS connector_check RUNTIME DESTINATION bin COMPONENT sdk OPTIONAL)

# The files for find_package and pkg-config.
include(CMakePackageConfigHelpers)
list(JOIN broker_dependencies " -l" broker_flags)
configure_file(${packaging}/development/weir-config.cmake.in ${generated}/weir-config.cmake @ONLY)
write_basic_package_version_file(${generated}/weir-config-version.cmake
                                 COMPATIBILITY SameMajorVersion)
foreach(component sdk broker)
  set(file weir-${component}.pc)
  configure_file(${packaging}/development/${file}.in ${generated}/${file} @ONLY)
  install(FILES ${generated}/${file} DESTINATION lib/pkgconfig COMPONENT ${component})
  install(FILES ${generated}/weir-config.cmake ${generated}/weir-config-version.cmake
          DESTINATION lib/cmake/weir COMPONENT ${component})
endforeach()

add_custom_target(weir_installable ALL DEPENDS ${generated}/weir.1)
add_dependencies(weir_installable weir_with_all_connectors weir_broker connector_check)
include(${packaging}/debian/package.cmake)
