# The compilers that can build bellwether, and the flags of each type of build.

set(oldest_GNU 16)
set(oldest_Clang 22)
if(BELLWETHER_STATIC AND NOT CMAKE_SYSTEM_PROCESSOR STREQUAL CMAKE_HOST_SYSTEM_PROCESSOR)
    set(oldest_GNU 15)  # The newest cross compiler with which the archive could be tried.
endif()
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${oldest_${CMAKE_CXX_COMPILER_ID}}")
    message(FATAL_ERROR " bellwether needs at least gcc ${oldest_GNU} or clang ${oldest_Clang}, and "
                        "${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}: set CXX, and use a new build folder.")
endif()

if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and a source that is scanned cannot join a unity build.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

# No NDEBUG in any of them: a node that is wrong is worse than a node that is down, so contracts are checked in release
# as well. Debug is the quickest to build. -g1 names the functions and lines of a stack; variables, for a debugger, take
# a quarter more of the time to build: RelWithDebInfo has them.
set(CMAKE_CXX_FLAGS_DEBUG "-Og")
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)  # For clang, -Og means -O1, which takes three times as long as -O0.
    set(CMAKE_CXX_FLAGS_DEBUG "-O0")
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1")
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g")
set(CMAKE_CXX_FLAGS_MINSIZEREL "-Os")

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wnon-virtual-dtor)
# A designated initializer names what matters; the rest has its default in the struct.
add_compile_options(-Wno-missing-field-initializers)
if(BELLWETHER_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # GCC takes each source but the one it was called for as a header, whose types had better not depend on its own. And
    # where it inlines most, it takes what a variant does not hold for uninitialised; the dev build finds what really is.
    add_compile_options(-Wno-subobject-linkage $<$<CONFIG:Release>:-Wno-maybe-uninitialized>)
endif()
add_compile_definitions(_GLIBCXX_ASSERTIONS)
if(NOT BELLWETHER_SANITIZE AND CMAKE_BUILD_TYPE MATCHES "Rel")
    # The daemon parses network input.
    add_compile_options(-fstack-protector-strong -fstack-clash-protection -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
    add_link_options(LINKER:-z,relro,-z,now)
    # Debian's own C++ library is older than that of our compiler. libgcc stays shared: with two copies of it, an
    # exception from the library toml++ aborts the program.
    add_link_options(-static-libstdc++)
endif()
if(NOT BELLWETHER_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL Debug)
    # Code that is hardly optimised has many symbols, and gold links it in a third of the time.
    include(CheckLinkerFlag)
    check_linker_flag(CXX -fuse-ld=gold BELLWETHER_HAS_GOLD)
    if(BELLWETHER_HAS_GOLD AND NOT DEFINED CMAKE_LINKER_TYPE AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld")
        set(CMAKE_LINKER_TYPE GOLD)
    endif()
endif()
if(BELLWETHER_SANITIZE)
    string(REPLACE "fuzzer-no-link," "" link_sanitize "${BELLWETHER_SANITIZE}")
    add_compile_options(-fsanitize=${BELLWETHER_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer -g1)
    # GCC takes its own instrumentation for uses of what is not set.
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    add_compile_definitions(BELLWETHER_SANITIZED)
    add_link_options(-fsanitize=${link_sanitize})
endif()

# Debug leaves too little inlining for the millions of steps of a simulation.
set(flags_of_simulation $<$<CONFIG:Debug>:-O1>)
# Most of a daemon's memory is its code. The parts that read its options and its file run once, and halve with -Os.
# The health checks and the wrappers of system calls share that library, and spend their time in the kernel.
set(flags_of_start $<$<CONFIG:Release>:-Os>)
