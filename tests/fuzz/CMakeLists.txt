# tests/fuzz/NAME_fuzz.cpp is the program NAME_fuzz: run by libFuzzer in the fuzz preset (tests/fuzz/run.sh), by a
# driver of our own in the others, where a few seconds of it are a test.
bellwether_sources(sources tests/fuzz/*.cpp EXCEPT "(_fuzz|_main|/smoke)\\.cpp$")
bellwether_library(
    bellwether_fuzz
    SOURCES ${sources} ${PROJECT_SOURCE_DIR}/tests/support/naive_codec.cpp
            ${PROJECT_SOURCE_DIR}/tests/support/wire_messages.cpp
    LINK bellwether_node bellwether_config bellwether_protocol cppzmq spdlog::spdlog nlohmann_json::nlohmann_json)

bellwether_library(bellwether_smoke SOURCES ${CMAKE_CURRENT_SOURCE_DIR}/smoke.cpp)

# The seeds follow the messages and files of the product, so each build writes them anew.
set(corpora ${CMAKE_CURRENT_BINARY_DIR}/corpus)
bellwether_program(fuzz-seeds SOURCES ${CMAKE_CURRENT_SOURCE_DIR}/seeds_main.cpp LINK bellwether_fuzz)
add_custom_command(TARGET fuzz-seeds POST_BUILD COMMAND ${CMAKE_COMMAND} -E rm -rf ${corpora}
                   COMMAND fuzz-seeds ${corpora} VERBATIM)

# How many mutations the smoke test tries, where the usual number takes too long or finds too little.
set(mutations 5000)
set(mutations_of_state_file_fuzz 400)
set(mutations_of_http_fuzz 1000)
set(mutations_of_worker_fuzz 1000)
set(mutations_of_worker_port_fuzz 1000)

# The whole command line would take minutes to build for these two sources.
set(sources_of_url_fuzz ${PROJECT_SOURCE_DIR}/tools/cli/source/http_reader.cpp
                        ${PROJECT_SOURCE_DIR}/tools/cli/source/from_json.cpp)

bellwether_sources(fuzzers tests/fuzz/*_fuzz.cpp)
foreach(source IN LISTS fuzzers)
    get_filename_component(program ${source} NAME_WE)
    string(REGEX REPLACE "_fuzz$" "" name ${program})
    set(corpus ${corpora}/${program})
    set(dictionary ${CMAKE_CURRENT_SOURCE_DIR}/dictionaries/${program}.dict)
    if(BELLWETHER_SANITIZE MATCHES "fuzzer")
        bellwether_program(${program} SOURCES ${source} ${sources_of_${program}} LINK bellwether_fuzz)
        target_link_options(${program} PRIVATE -fsanitize=fuzzer)
        add_dependencies(${program} fuzz-seeds)
        continue()
    endif()
    bellwether_program(${program} SOURCES ${source} ${sources_of_${program}} LINK bellwether_smoke bellwether_fuzz)
    add_dependencies(${program} fuzz-seeds)
    if(NOT BELLWETHER_ALL_TESTS)
        continue()
    elseif(DEFINED mutations_of_${program})
        set(count ${mutations_of_${program}})
    else()
        set(count ${mutations})
    endif()
    add_test(NAME fuzz_smoke.${name} COMMAND ${program} ${corpus} ${dictionary} ${count})
    set_tests_properties(fuzz_smoke.${name} PROPERTIES TIMEOUT ${seconds_a_test} LABELS long)
endforeach()

# The canary passes by being caught.
if(TEST fuzz_smoke.canary)
    set_tests_properties(
        fuzz_smoke.canary PROPERTIES PASS_REGULAR_EXPRESSION "the canary reads beyond its frame\nthe finding came in run")
endif()
