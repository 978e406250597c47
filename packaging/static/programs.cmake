# With BELLWETHER_STATIC, the programs need no shared library. tools/release.sh sets it, and provides the libraries.

# A GCC that was built for a glibc before 2.34 has only weak references to these. The linker would leave them at 0.
set(of_threads
    cond_broadcast cond_destroy cond_signal cond_wait create detach getspecific join key_create key_delete mutex_lock
    mutex_unlock once rwlock_rdlock rwlock_unlock rwlock_wrlock setspecific)
list(TRANSFORM of_threads PREPEND LINKER:--undefined=pthread_)

foreach(program IN ITEMS bellwether bellwetherd bellwether-observe)
    target_sources(${program} PRIVATE ${CMAKE_CURRENT_LIST_DIR}/clone3.cpp ${CMAKE_CURRENT_LIST_DIR}/name_lookups.cpp)
    target_link_options(${program} PRIVATE ${of_threads} LINKER:--undefined=sched_yield)
    # A program reads all its relocations at its start. Packed, they take 2 kB of its memory in place of 280 kB.
    target_link_options(${program} PRIVATE LINKER:-z,pack-relative-relocs)
    # The map tells which file each function comes from.
    target_link_options(${program} PRIVATE LINKER:--gc-sections,-Map=${PROJECT_BINARY_DIR}/${program}.map)
endforeach()
