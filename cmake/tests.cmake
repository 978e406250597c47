# Adds tests/ to the build, if this host has what the tests need.
find_package(GTest QUIET)
if(TARGET GTest::gmock)
    set(has_googletest ON)
endif()
bellwether_needs(has_googletest GoogleTest "libgtest-dev libgmock-dev" "gtest-devel gmock-devel")
# The system's own python3 sees the modules of the system's packages; another may come first in PATH.
set(python /usr/bin/python3 -B)
execute_process(COMMAND ${python} -c "import msgpack, zmq; print('ON', end='')" OUTPUT_VARIABLE has_modules ERROR_QUIET)
bellwether_needs(has_modules "zmq or msgpack for Python" "python3-zmq python3-msgpack" "python3-zmq python3-msgpack")
bellwether_report_missing(WARNING "The programs can be built, but not tested")
if(has_googletest)
    add_subdirectory(tests)
endif()
