# How many compilers run at once, and how many sources each takes, so that the build fits into the host's memory.

# A compiler needs up to 2 GB for a whole library, and half of that for 16 sources.
cmake_host_system_information(RESULT host QUERY TOTAL_PHYSICAL_MEMORY NUMBER_OF_LOGICAL_CORES)
list(POP_FRONT host megabytes cores)
if(EXISTS /sys/fs/cgroup/memory.max)  # The limit of a container.
    file(STRINGS /sys/fs/cgroup/memory.max bytes REGEX "^[0-9]+$")
    if(bytes)
        math(EXPR megabytes "${bytes} >> 20")
    endif()
endif()
set(BELLWETHER_BUILD_MEMORY ${megabytes} CACHE STRING "The megabytes that the build may use")
math(EXPR compilers "${BELLWETHER_BUILD_MEMORY} / 2400")
set(sources_at_a_time 0)
if(compilers EQUAL 0)
    set(compilers 1)
    set(sources_at_a_time 16)
elseif(compilers GREATER cores)
    set(compilers ${cores})
endif()
set(CMAKE_UNITY_BUILD_BATCH_SIZE ${sources_at_a_time} CACHE STRING "0: all; fewer are quicker to build after a change")
set_property(GLOBAL PROPERTY JOB_POOLS compilers=${compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)
