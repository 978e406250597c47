# Where `cmake --install` puts the files. `--component` installs one part: programs, service, chaos, docs, library (the
# shared C library) or development (headers and libraries to link).
include(CMakePackageConfigHelpers)

install(
    CODE "if(NOT EXISTS \"${PROJECT_BINARY_DIR}/bin/bellwether-observe\")
    message(FATAL_ERROR \"Only some of it is built; first run: cmake --build ${PROJECT_BINARY_DIR}\")
endif()" ALL_COMPONENTS)

# --- Programs ---

install(TARGETS bellwetherd bellwether RUNTIME COMPONENT programs)
install(FILES packaging/completion.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
        RENAME bellwether COMPONENT programs)

if(EXISTS /usr/bin/python3 AND NOT CMAKE_CROSSCOMPILING)
    add_custom_command(
        OUTPUT man/man8/bellwetherd.8.gz
        COMMAND ${PROJECT_SOURCE_DIR}/packaging/man_pages.sh ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${PROJECT_VERSION} man
        DEPENDS bellwether bellwetherd bellwether-observe packaging/man_pages.sh packaging/config_page.py
                packaging/help_page.py configs/reference.toml docs/programs.md
        VERBATIM)
    add_custom_target(man_pages ALL DEPENDS man/man8/bellwetherd.8.gz)
    install(DIRECTORY ${PROJECT_BINARY_DIR}/man/ TYPE MAN COMPONENT programs OPTIONAL)
endif()

# --- The systemd units ---

# Installs a unit or a drop-in with the installed paths of the programs.
function(bellwether_install_unit name destination)
    install(
        CODE "file(READ \"${PROJECT_SOURCE_DIR}/packaging/${name}\" unit)
string(REPLACE /usr/bin/ \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/\" unit \"\${unit}\")
file(WRITE \"${PROJECT_BINARY_DIR}/generated/${name}\" \"\${unit}\")" COMPONENT service)
    install(FILES ${PROJECT_BINARY_DIR}/generated/${name} DESTINATION ${destination} COMPONENT service)
endfunction()

foreach(name IN ITEMS bellwetherd@.service bellwether-run@.service bellwether.target)
    bellwether_install_unit(${name} lib/systemd/system)
endforeach()
foreach(name IN ITEMS worker.conf worker-beside-voter.conf)
    bellwether_install_unit(drop-ins/${name} ${CMAKE_INSTALL_DATADIR}/bellwether)
endforeach()
install(FILES packaging/bellwether.sysusers DESTINATION lib/sysusers.d RENAME bellwether.conf COMPONENT service)

# --- Scripts that test a mesh ---

install(TARGETS bellwether-observe RUNTIME COMPONENT chaos)
install(PROGRAMS tools/mesh.sh tools/rotate_keys.sh DESTINATION ${CMAKE_INSTALL_DATADIR}/bellwether/tools COMPONENT chaos)
install(FILES tools/lib.sh DESTINATION ${CMAKE_INSTALL_DATADIR}/bellwether/tools COMPONENT chaos)
install(DIRECTORY tools/chaos tools/lab DESTINATION ${CMAKE_INSTALL_DATADIR}/bellwether/tools USE_SOURCE_PERMISSIONS
        COMPONENT chaos FILES_MATCHING PATTERN "*.sh" PATTERN "*.py" PATTERN "__pycache__" EXCLUDE)

# --- Docs ---

install(FILES README.md CHANGELOG.md SECURITY.md LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT docs)
install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright COMPONENT docs)
install(DIRECTORY docs configs DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT docs)
# What the pages link to.
install(FILES tools/chaos/README.md DESTINATION ${CMAKE_INSTALL_DOCDIR}/tools/chaos COMPONENT docs)
foreach(folder IN ITEMS client/examples client/go client/java client/node client/python packaging/container)
    install(DIRECTORY ${folder}/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/${folder} USE_SOURCE_PERMISSIONS COMPONENT docs
            REGEX "/(__pycache__|build|target|node_modules|[^/]*\\.egg-info|\\.[a-z.]+)$" EXCLUDE
            REGEX "/(keys|mesh\\.toml)$" EXCLUDE)
endforeach()

# --- The client library ---

install(TARGETS bellwether_c LIBRARY COMPONENT library NAMELINK_COMPONENT development)
install(TARGETS bellwether_protocol bellwether_client ARCHIVE COMPONENT development)
install(DIRECTORY ${bellwether_include}/ DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)

configure_package_config_file(
    client/cmake/bellwether-config.cmake.in ${PROJECT_BINARY_DIR}/generated/bellwether-config.cmake
    INSTALL_DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/bellwether
    PATH_VARS CMAKE_INSTALL_INCLUDEDIR CMAKE_INSTALL_LIBDIR)
write_basic_package_version_file(
    ${PROJECT_BINARY_DIR}/generated/bellwether-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/generated/bellwether-config.cmake
              ${PROJECT_BINARY_DIR}/generated/bellwether-config-version.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/bellwether COMPONENT development)
# A relative path, so that an installation can be moved.
file(RELATIVE_PATH bellwether_prefix ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig ${CMAKE_INSTALL_PREFIX})
foreach(file IN ITEMS bellwether.pc bellwether-client.pc)
    configure_file(client/cmake/${file}.in ${PROJECT_BINARY_DIR}/generated/${file} @ONLY)
    install(FILES ${PROJECT_BINARY_DIR}/generated/${file} DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig
            COMPONENT development)
endforeach()

# pip, npm, Maven and the container tools work without CMake, so these files repeat the version of project().
foreach(manifest IN ITEMS client/python/pyproject.toml client/node/package.json
                          client/java/pom.xml client/java/README.md packaging/container/compose.yaml
                          packaging/container/web/Dockerfile packaging/container/kubernetes/kustomization.yaml
                          packaging/container/kubernetes/statefulset.yaml
                          packaging/container/kubernetes/deployment.yaml packaging/container/consumer/Dockerfile)
    file(STRINGS ${PROJECT_SOURCE_DIR}/${manifest} lines REGEX "(version|bellwether).*[0-9]+\\.[0-9]+\\.[0-9]+")
    string(REGEX MATCHALL "[0-9]+\\.[0-9]+\\.[0-9]+" versions "${lines}")
    list(REMOVE_DUPLICATES versions)
    if(NOT versions STREQUAL PROJECT_VERSION)
        message(SEND_ERROR "${manifest} must have the version of CMakeLists.txt, ${PROJECT_VERSION}")
    endif()
endforeach()
