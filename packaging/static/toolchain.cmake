# Compiles for the processor $RELEASE_CPU, with the headers and libraries in $RELEASE_SYSROOT instead of the host's.
# tools/release.sh sets these variables, and those for the compilers and their flags.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR $ENV{RELEASE_CPU})
set(CMAKE_SYSROOT $ENV{RELEASE_SYSROOT})
set(CMAKE_LIBRARY_ARCHITECTURE $ENV{RELEASE_CPU}-linux-gnu)
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
