# One GoogleTest program per folder; ctest names each test by itself, so what failed is read off its last lines.
include(GoogleTest)

# What every test may use.
add_library(bellwether_testing INTERFACE)
bellwether_link(
    bellwether_testing INTERFACE
    bellwether_node bellwether_client bellwether_config bellwether_protocol bellwether_version cppzmq CLI11::CLI11
    nlohmann_json::nlohmann_json GTest::gmock GTest::gtest Threads::Threads)
target_include_directories(bellwether_testing INTERFACE ${PROJECT_SOURCE_DIR})

set(of_real_meshes "/(composure|lan|listener|real_mesh|siege)\\.cpp$")
bellwether_sources(sources tests/support/*.cpp EXCEPT ${of_real_meshes})
set_source_files_properties(
    ${PROJECT_SOURCE_DIR}/tests/support/places.cpp
    PROPERTIES COMPILE_DEFINITIONS
               "BELLWETHER_SOURCE_DIR=\"${PROJECT_SOURCE_DIR}\";BELLWETHER_BIN_DIR=\"${CMAKE_RUNTIME_OUTPUT_DIRECTORY}\"")
bellwether_library(bellwether_test_support SOURCES ${sources} LINK bellwether_testing)

# What must hold in a mesh, as those see it who see all nodes and the true time.
bellwether_sources(sources tests/checker/*.cpp)
bellwether_library(bellwether_checker SOURCES ${sources} LINK bellwether_protocol)
bellwether_link(bellwether_testing INTERFACE bellwether_checker)

# Daemons in processes of their own, and what is seen of them.
bellwether_sources(sources tests/support/*.cpp)
list(FILTER sources INCLUDE REGEX ${of_real_meshes})
bellwether_library(
    bellwether_real_mesh SOURCES ${sources} LINK bellwether_test_support bellwether_cli bellwether_chaos bellwether_testing)

# GoogleTest's headers are half of what there is to compile of a test. All tests share one precompiled copy, so all have
# the flags of this. -O0, because its templates take a third less time like that, and what is tested keeps its own flags.
add_library(bellwether_precompiled OBJECT ${PROJECT_SOURCE_DIR}/tests/precompiled.cpp)
bellwether_link(bellwether_precompiled PUBLIC bellwether_testing)
target_compile_options(bellwether_precompiled PRIVATE -O0 -g1)
target_precompile_headers(bellwether_precompiled PRIVATE <gmock/gmock.h> <gtest/gtest.h>)

# bellwether_test_program(NAME SOURCES... LINK... PROPERTIES...), the properties those of each of its tests.
function(bellwether_test_program name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;LINK;PROPERTIES")
    if(NOT arg_SOURCES)
        return()
    endif()
    bellwether_program(
        ${name} SOURCES ${arg_SOURCES}
        LINK ${arg_LINK} bellwether_test_support bellwether_testing GTest::gmock GTest::gtest_main)
    # A dozen sources at a time, as half of the time goes into headers: no two of a program may have one name for two
    # things, nor a local name that is another's global one.
    set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 12)
    target_compile_options(${name} PRIVATE -O0 -g1)
    target_precompile_headers(${name} REUSE_FROM bellwether_precompiled)
    # Before the tests, not after the build: only there do the sanitizers have their options.
    gtest_discover_tests(
        ${name}
        TEST_PREFIX ${name}.
        DISCOVERY_MODE PRE_TEST
        DISCOVERY_TIMEOUT 60
        WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
        PROPERTIES TIMEOUT 120 ${arg_PROPERTIES})
endfunction()

set(link_of_tools LINK bellwether_cli bellwether_chaos)
foreach(folder IN ITEMS protocol node client tools checker)
    bellwether_sources(sources tests/unit/${folder}/*_test.cpp tests/unit/${folder}/*/*_test.cpp)
    bellwether_test_program(${folder}_tests SOURCES ${sources} ${link_of_${folder}})
endforeach()

bellwether_sources(sources tests/scenarios/*.cpp)
bellwether_test_program(scenario_tests SOURCES ${sources})

# The rules of the protocol page, and the attacks on them.
bellwether_sources(sources tests/*_test.cpp)
bellwether_test_program(rule_tests SOURCES ${sources})

# The simulator and the explorer: a library each, its tests, its programs
# (tests/sim/simulate_main.cpp is bin/simulate).
set_source_files_properties(
    ${PROJECT_SOURCE_DIR}/tests/sim/story_files.cpp
    PROPERTIES COMPILE_DEFINITIONS "BELLWETHER_STORIES=\"${PROJECT_SOURCE_DIR}/tests/sim/stories\"")
set(folders sim explore)
# What is labelled long is for .ci/run and `tools/test.sh --full`.
set(labels_of_explore LABELS long)
foreach(folder IN LISTS folders)
    bellwether_sources(sources tests/${folder}/*.cpp EXCEPT "_(main|test)\\.cpp$")
    bellwether_library(bellwether_${folder} SOURCES ${sources} LINK bellwether_checker)
    bellwether_programs(
        tests/${folder} "" LINK bellwether_${folder} bellwether_protocol CLI11::CLI11 nlohmann_json::nlohmann_json)
    bellwether_sources(sources tests/${folder}/*_test.cpp)
    bellwether_test_program(
        ${folder}_tests SOURCES ${sources} LINK bellwether_${folder} PROPERTIES TIMEOUT 600 ${labels_of_${folder}})
endforeach()
target_link_libraries(bellwether_sim PUBLIC bellwether_explore)  # For its inspector.

add_subdirectory(mutants)
add_subdirectory(fuzz)

# Real daemons in real time. They mostly wait, so tools/test.sh runs several tests at a time on each processor.
bellwether_programs(tests/system "" LINK bellwether_client bellwether_protocol)
# To find libraries takes a program longer than an election does.
bellwether_program(only-one SOURCES system/only_one.cpp)
if(NOT BELLWETHER_SANITIZE)
    target_link_options(only-one PRIVATE -static)
endif()
bellwether_sources(sources tests/system/*_test.cpp)
bellwether_test_program(
    system_tests SOURCES ${sources} LINK bellwether_real_mesh PROPERTIES LABELS system TIMEOUT 300)
if(TARGET system_tests)
    add_dependencies(system_tests bellwetherd bellwether bellwether-observe bellwether_c stander only-one)
endif()

# Debian's own python3, the one that sees Debian's modules; another may come first in PATH.
set(python /usr/bin/python3)
set(tidy ${python} ${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.py ${PROJECT_BINARY_DIR})
add_test(NAME python_client_tests COMMAND ${python} -B -m unittest discover tests
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/client/python)
add_test(NAME doors_test COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/system/doors_test.py ${PROJECT_BINARY_DIR}/bin)
add_test(NAME http_examples_test
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/system/http_examples_test.sh ${PROJECT_BINARY_DIR}/bin)
add_test(NAME metrics_test
         COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/system/metrics_test.py ${PROJECT_BINARY_DIR}/bin)
add_test(NAME moving_test COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/system/moving_test.py ${PROJECT_BINARY_DIR}/bin)
add_test(NAME page_test COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/system/page_test.py ${PROJECT_BINARY_DIR}/bin)
add_test(NAME voters_test COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/system/voters_test.py ${PROJECT_BINARY_DIR}/bin)
add_test(NAME follow_examples_test
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/system/follow_examples_test.sh ${PROJECT_BINARY_DIR}/bin)
set_tests_properties(doors_test http_examples_test follow_examples_test metrics_test moving_test page_test voters_test
                     PROPERTIES LABELS system TIMEOUT 300)
add_test(NAME tidy_test COMMAND ${tidy})
add_test(NAME headers_test COMMAND ${tidy} --headers)
set_tests_properties(headers_test PROPERTIES TIMEOUT 900 PROCESSORS 2 LABELS long)
