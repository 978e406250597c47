# The libraries for programs: bellwether::client, a static C++ library, and bellwether::c, a shared C library. A project that
# includes this one by FetchContent or add_subdirectory gets only these.
find_package(Threads REQUIRED)
find_package(cppzmq QUIET)
bellwether_needs(cppzmq_FOUND "libzmq with cppzmq" "libzmq3-dev cppzmq-dev" "zeromq-devel cppzmq-devel")
# Not found by its own CMake package, which requires Boost: with MSGPACK_NO_BOOST it is not needed.
find_path(MSGPACK_INCLUDE_DIR msgpack.hpp)
bellwether_needs(MSGPACK_INCLUDE_DIR msgpack-cxx libmsgpack-cxx-dev msgpack-devel)
bellwether_report_missing(FATAL_ERROR "bellwether cannot be built")

add_library(bellwether_msgpack INTERFACE)
target_include_directories(bellwether_msgpack SYSTEM INTERFACE ${MSGPACK_INCLUDE_DIR})
target_compile_definitions(bellwether_msgpack INTERFACE MSGPACK_NO_BOOST MSGPACK_DEFAULT_API_VERSION=3)

file(GLOB client_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/client/*.cpp)
file(GLOB call_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/client/calls/*.cpp)
# The four calls are a part of that library which is compiled apart, so that the linker leaves them out of `bellwether`.
add_library(bellwether_calls OBJECT ${call_sources})
add_library(bellwether_client STATIC ${client_sources} $<TARGET_OBJECTS:bellwether_calls>)
target_link_libraries(bellwether_calls PRIVATE bellwether_msgpack cppzmq)

# The folders of protocol/, lowest first. Each includes only those before it: docs/internals/architecture.md.
set(folders_for_clients base msgpack messages status local)
set(folders_for_nodes peers step workers wire host election jobs core history findings)

set(patterns ${folders_for_clients})
if(PROJECT_IS_TOP_LEVEL)  # Only nodes need the others, which take twice as long to build.
    list(APPEND patterns ${folders_for_nodes})
endif()
list(TRANSFORM patterns PREPEND ${PROJECT_SOURCE_DIR}/protocol/)
list(TRANSFORM patterns APPEND /*.cpp)
file(GLOB protocol_sources CONFIGURE_DEPENDS ${patterns})
list(SORT protocol_sources)
# The rules are a part of that library which is compiled apart, so that a quick build need optimise nothing else.
set(of_rules "/protocol/(base|messages|peers|step|host|election|core)/[^/]*$")
set(rule_sources ${protocol_sources})
set(other_sources ${protocol_sources})
list(FILTER rule_sources INCLUDE REGEX ${of_rules})
list(FILTER other_sources EXCLUDE REGEX ${of_rules})
add_library(bellwether_rules OBJECT ${rule_sources})
add_library(bellwether_protocol STATIC ${other_sources} $<TARGET_OBJECTS:bellwether_rules>)
target_link_libraries(bellwether_rules PRIVATE bellwether_msgpack)
target_link_libraries(bellwether_protocol PUBLIC bellwether_msgpack)
target_link_libraries(bellwether_client PUBLIC bellwether_protocol cppzmq Threads::Threads)

# The target is not called bellwether, because the program is. The library exports only the functions bw_...
add_library(bellwether_c SHARED ${PROJECT_SOURCE_DIR}/client/bellwether.cpp)
set_source_files_properties(client/bellwether.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Otherwise its code would be in both libraries.
target_link_libraries(bellwether_c PRIVATE bellwether_client)
target_link_options(bellwether_c PRIVATE -Wl,--exclude-libs,ALL)
set_target_properties(
    bellwether_c PROPERTIES OUTPUT_NAME bellwether VERSION ${PROJECT_VERSION} SOVERSION 1 CXX_VISIBILITY_PRESET hidden
                            VISIBILITY_INLINES_HIDDEN ON)

if(NOT PROJECT_IS_TOP_LEVEL)
    set(BELLWETHER_UNITY ON)
endif()
set(libraries bellwether_rules bellwether_protocol bellwether_calls bellwether_client bellwether_c)
set_target_properties(${libraries} PROPERTIES POSITION_INDEPENDENT_CODE ON UNITY_BUILD ${BELLWETHER_UNITY})

# The headers as programs include them, such as <bellwether/bellwether.hpp> and <bellwether.h>.
set(bellwether_include ${PROJECT_BINARY_DIR}/include)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS client/cmake/headers.txt)
file(STRINGS ${PROJECT_SOURCE_DIR}/client/cmake/headers.txt headers)
list(TRANSFORM headers REPLACE ".* " "")  # Their sources.
add_custom_command(
    OUTPUT ${bellwether_include}/bellwether.h
    COMMAND ${CMAKE_COMMAND} -DFROM=${PROJECT_SOURCE_DIR} -DTO=${bellwether_include}
            -P ${PROJECT_SOURCE_DIR}/client/cmake/headers.cmake
    DEPENDS ${headers} client/bellwether.h client/cmake/headers.txt client/cmake/headers.cmake
    VERBATIM)
add_custom_target(bellwether_headers DEPENDS ${bellwether_include}/bellwether.h)
add_dependencies(bellwether_client bellwether_headers)

if(PROJECT_IS_TOP_LEVEL)
    target_include_directories(bellwether_rules PRIVATE ${PROJECT_SOURCE_DIR})
    target_include_directories(bellwether_calls PRIVATE ${PROJECT_SOURCE_DIR})
    target_include_directories(bellwether_protocol PUBLIC ${PROJECT_SOURCE_DIR})
    return()
endif()

# --- As part of another project ---

add_library(bellwether::client ALIAS bellwether_client)
add_library(bellwether::c ALIAS bellwether_c)
set_target_properties(${libraries} PROPERTIES EXCLUDE_FROM_ALL ON UNITY_BUILD_BATCH_SIZE 32 CXX_SCAN_FOR_MODULES OFF)
foreach(library IN LISTS libraries)
    # Our folder comes first, because that project may have a protocol/ or client/ of its own. Its warnings are not meant
    # for our code, and our assertions stay on in its release build.
    target_include_directories(${library} BEFORE PRIVATE ${PROJECT_SOURCE_DIR})
    target_include_directories(${library} SYSTEM INTERFACE ${bellwether_include})
    target_compile_features(${library} PRIVATE cxx_std_23)
    target_compile_options(${library} PRIVATE -w -UNDEBUG)
endforeach()
# Only <bellwether/bellwether.hpp> needs more, and says so. A program without it keeps its own standard.
target_compile_features(bellwether_client INTERFACE cxx_std_20)
