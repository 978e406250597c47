# Another project that takes the client from this repository, or from an installation: -DTAKE=subdirectory, fetch or package.
# It is as inconvenient as one may be: an older standard, warnings as errors, and folders that are named like ours.
cmake_minimum_required(VERSION 4.4)
project(host_project VERSION 7.8.9 LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 17)
set(CMAKE_CXX_FLAGS_RELEASE "-O1 -DNDEBUG")
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wold-style-cast -Wuseless-cast -Werror)
enable_testing()
foreach(header IN ITEMS client/connection client/guard protocol/local_messages protocol/session_messages protocol/types
                        protocol/base/types protocol/messages/local_messages)
    file(WRITE ${PROJECT_BINARY_DIR}/mine/${header}.hpp "#error \"bellwether has taken this for its own\"\n")
endforeach()
include_directories(${PROJECT_BINARY_DIR}/mine)

if(TAKE STREQUAL "subdirectory")
    add_subdirectory(${BELLWETHER} bellwether)
elseif(TAKE STREQUAL "fetch")
    include(FetchContent)
    FetchContent_Declare(bellwether GIT_REPOSITORY ${BELLWETHER} GIT_TAG ${COMMIT})
    FetchContent_MakeAvailable(bellwether)
else()
    find_package(bellwether REQUIRED)
endif()

add_executable(stands stands.cpp)
target_link_libraries(stands PRIVATE bellwether::client)
# The service of the README. Only this target needs the newer standard.
add_executable(serves ${SERVICE})
target_link_libraries(serves PRIVATE bellwether::client)
target_compile_features(serves PRIVATE cxx_std_23)
add_executable(asks asks.c)
target_link_libraries(asks PRIVATE bellwether::c)
install(TARGETS stands)
add_test(NAME stands COMMAND stands)
add_test(NAME asks COMMAND asks)

# None of it has become ours.
foreach(mine IN ITEMS "CMAKE_CXX_STANDARD=17" "CMAKE_CXX_FLAGS_RELEASE=-O1 -DNDEBUG" "CMAKE_RUNTIME_OUTPUT_DIRECTORY="
                      "PROJECT_VERSION=7.8.9" "BUILD_TESTING=")
    string(REGEX MATCH "^([^=]+)=(.*)$" found "${mine}")
    if(NOT "${${CMAKE_MATCH_1}}" STREQUAL "${CMAKE_MATCH_2}")
        message(FATAL_ERROR "${CMAKE_MATCH_1} is \"${${CMAKE_MATCH_1}}\", and was \"${CMAKE_MATCH_2}\"")
    endif()
endforeach()
