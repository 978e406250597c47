# The functions with which CMakeLists.txt and tests/ make their targets.

# bellwether_sources(RESULT PATTERN... [EXCEPT REGEX]): what matches now; the build looks again each time.
function(bellwether_sources result)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "EXCEPT" "")
    list(TRANSFORM arg_UNPARSED_ARGUMENTS PREPEND ${PROJECT_SOURCE_DIR}/)
    file(GLOB sources CONFIGURE_DEPENDS ${arg_UNPARSED_ARGUMENTS})
    if(arg_EXCEPT)
        list(FILTER sources EXCLUDE REGEX "${arg_EXCEPT}")
    endif()
    set(${result} ${sources} PARENT_SCOPE)
endfunction()

# bellwether_library(NAME SOURCES... LINK...)
function(bellwether_library name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;LINK")
    add_library(${name} STATIC ${arg_SOURCES})
    set_target_properties(${name} PROPERTIES UNITY_BUILD ${BELLWETHER_UNITY})
    target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
    target_link_libraries(${name} PUBLIC ${arg_LINK})
endfunction()

# bellwether_program(NAME SOURCES... LINK...); its file is build/<preset>/bin/NAME.
function(bellwether_program name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;LINK")
    add_executable(${name} ${arg_SOURCES})
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${name} PRIVATE ${arg_LINK})
endfunction()

# bellwether_programs(FOLDER PREFIX LINK...): FOLDER/observe_main.cpp becomes bin/PREFIXobserve.
function(bellwether_programs folder prefix)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "LINK")
    bellwether_sources(mains ${folder}/*_main.cpp)
    foreach(main IN LISTS mains)
        string(REGEX REPLACE ".*/(.*)_main\\.cpp$" "\\1" name ${main})
        string(REPLACE "_" "-" name ${name})
        bellwether_program(${prefix}${name} SOURCES ${main} LINK ${arg_LINK})
    endforeach()
endfunction()
