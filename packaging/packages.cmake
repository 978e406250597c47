# The Debian packages that tools/package.sh builds: bellwether has everything that a host of a mesh needs, and
# libbellwether-dev has what programs need to link the client library.
set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_SET_DESTDIR ON)  # The systemd unit contains the installed paths of the programs.
set(CPACK_PACKAGE_CONTACT "The bellwether developers <developers@bellwether.invalid>")
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
# A package fits only the libraries of the distribution that built it, so its version and file name say which.
cmake_host_system_information(RESULT distribution QUERY DISTRIB_INFO)
string(REGEX REPLACE "[^a-z0-9.+]" "" CPACK_DEBIAN_PACKAGE_RELEASE "1+${distribution_ID}${distribution_VERSION_ID}")
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS_POLICY ">=")

set(CPACK_DEBIAN_HOST_PACKAGE_NAME bellwether)
set(CPACK_DEBIAN_HOST_DESCRIPTION
    "Elects at most one leader among a group of hosts. One daemon runs on each host,
without a central server. Can run a command on the leader only.
.
/usr/share/doc/bellwether/README.md shows how to create a mesh.")
set(CPACK_DEBIAN_HOST_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_HOST_PACKAGE_DEPENDS "systemd-standalone-sysusers | systemd")  # Either creates the user.
set(CPACK_DEBIAN_HOST_PACKAGE_SUGGESTS "python3")  # For the scripts that test a mesh.
# CPack's own strict permissions would make `triggers` executable, which Debian forbids.
set(control ${PROJECT_BINARY_DIR}/generated/control)
set(readable OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
set(executable ${readable} OWNER_EXECUTE GROUP_EXECUTE WORLD_EXECUTE)
foreach(name IN ITEMS conffiles triggers)
    configure_file(packaging/debian/${name} ${control}/${name} COPYONLY FILE_PERMISSIONS ${readable})
endforeach()
foreach(name IN ITEMS postinst prerm postrm)
    configure_file(packaging/debian/${name} ${control}/${name} COPYONLY FILE_PERMISSIONS ${executable})
endforeach()
execute_process(COMMAND sh packaging/standalone.sh packaging/debian/preinst WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                OUTPUT_FILE ${control}/preinst COMMAND_ERROR_IS_FATAL ANY)
file(CHMOD ${control}/preinst PERMISSIONS ${executable})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS packaging/debian/preinst packaging/old_daemons.sh)
file(GLOB CPACK_DEBIAN_HOST_PACKAGE_CONTROL_EXTRA ${control}/*)

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libbellwether-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION
    "Headers and libraries for C++ and C programs that follow the leader or become
the leader, with a CMake package and files for pkg-config.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "bellwether, cppzmq-dev, libzmq3-dev")  # The first has the library.

# What Debian asks of each package. `cmake --install` leaves it out.
string(TIMESTAMP today "%a, %d %b %Y %H:%M:%S +0000" UTC)
set(changelog ${PROJECT_BINARY_DIR}/generated/changelog.Debian)
configure_file(packaging/debian/changelog.in ${changelog} @ONLY)
execute_process(COMMAND gzip -9nf ${changelog})
set(development_docs ${CMAKE_INSTALL_DATAROOTDIR}/doc/libbellwether-dev)
install(FILES ${changelog}.gz TYPE DOC COMPONENT docs EXCLUDE_FROM_ALL)
install(FILES ${changelog}.gz DESTINATION ${development_docs} COMPONENT development EXCLUDE_FROM_ALL)
install(FILES LICENSE DESTINATION ${development_docs} RENAME copyright COMPONENT development EXCLUDE_FROM_ALL)

# What upgrades need. `--component service` does not install these, so it writes nothing outside its prefix.
install(FILES packaging/restarts.sh DESTINATION ${CMAKE_INSTALL_DATADIR}/bellwether COMPONENT upgrades EXCLUDE_FROM_ALL)
install(FILES packaging/needrestart.conf DESTINATION /etc/needrestart/conf.d RENAME bellwether.conf
        COMPONENT upgrades EXCLUDE_FROM_ALL)

set(host programs service chaos docs library upgrades)
set(CPACK_COMPONENTS_ALL ${host} development)
include(CPack)
cpack_add_component_group(host)
cpack_add_component_group(development)
foreach(component IN LISTS host)
    cpack_add_component(${component} GROUP host)
endforeach()
cpack_add_component(development GROUP development)
