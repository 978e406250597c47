# With BELLWETHER_STATIC, the programs need no shared library. tools/release.sh sets it, and provides the libraries.
foreach(program IN ITEMS bellwether bellwetherd bellwether-observe)
    target_sources(${program} PRIVATE ${CMAKE_CURRENT_LIST_DIR}/clone3.cpp ${CMAKE_CURRENT_LIST_DIR}/name_lookups.cpp)
    # The map tells which file each function comes from.
    target_link_options(${program} PRIVATE LINKER:--gc-sections,-Map=${PROJECT_BINARY_DIR}/${program}.map)
endforeach()
