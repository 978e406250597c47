# cmake -DFROM=source -DTO=include -P headers.cmake: copies the public headers. In the source they include each other by
# their path from its root; the copies use relative paths, so they never find protocol/ or client/ of another project.
cmake_minimum_required(VERSION 3.25)
file(REMOVE_RECURSE ${TO})
file(STRINGS ${FROM}/client/cmake/headers.txt headers)  # A header that a release has installed stays on this list.
foreach(header IN LISTS headers)
    file(READ ${FROM}/${header} text)
    string(REGEX MATCHALL "#include \"[^\"]+" missing "${text}")
    list(TRANSFORM missing REPLACE "#include \"" "")
    list(REMOVE_ITEM missing ${headers})
    if(missing)
        message(SEND_ERROR "${header} is installed and includes ${missing}: add that to client/cmake/headers.txt")
    endif()
    get_filename_component(folder /${header} DIRECTORY)
    file(RELATIVE_PATH root ${folder} /)
    string(REGEX REPLACE "(#include \")((client|protocol)/)" "\\1${root}\\2" text "${text}")
    file(WRITE ${TO}/bellwether/${header} "${text}")
endforeach()
# Written last, because the build takes this file as the sign that all headers are there.
file(READ ${FROM}/client/bellwether.h text)
file(WRITE ${TO}/bellwether.h "${text}")
