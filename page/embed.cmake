# Makes generated/page.hpp: the page as text, in two parts between which the drawing belongs. Its policy lets the browser
# run these scripts and styles only, which are known by their hashes, and ask no other server.

# The hash of a text as a policy names it: in base64, which CMake can't write.
function(page_hash result text)
    set(letters ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/)
    string(SHA256 hex "${text}")
    set(base64 "")
    foreach(begin RANGE 0 60 6)  # 32 bytes are 10 groups of 3, and 2 more.
        string(SUBSTRING "${hex}00" ${begin} 6 group)
        foreach(shift IN ITEMS 18 12 6 0)
            math(EXPR letter "(0x${group} >> ${shift}) & 63")
            string(SUBSTRING ${letters} ${letter} 1 letter)
            string(APPEND base64 ${letter})
        endforeach()
    endforeach()
    string(REGEX REPLACE "A$" "=" base64 "${base64}")
    set(${result} "'sha256-${base64}'" PARENT_SCOPE)
endfunction()

set(js "")
foreach(file IN ITEMS elements redraw tables lanes owners changes timeline hosts verdict leaders jobs questions live main)
    file(READ ${CMAKE_CURRENT_LIST_DIR}/${file}.js text)
    string(APPEND js "${text}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/${file}.js)
endforeach()
file(READ ${CMAKE_CURRENT_LIST_DIR}/page.css css)
file(READ ${CMAKE_CURRENT_LIST_DIR}/page.html html)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
             ${CMAKE_CURRENT_LIST_DIR}/page.css ${CMAKE_CURRENT_LIST_DIR}/page.html)

page_hash(js_hash "${js}")
page_hash(css_hash "${css}")
set(policy "default-src 'none'; script-src ${js_hash}; style-src ${css_hash}; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'")
set(drawing ")page\";\ninline constexpr std::string_view after_drawing = R\"page(")
string(CONFIGURE "${html}" page @ONLY)
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/page.hpp @ONLY CONTENT [[
// Written by CMake from the files in page/.
#pragma once

#include <string_view>

namespace bellwether::page {

inline constexpr std::string_view policy = "@policy@";
inline constexpr std::string_view before_drawing = R"page(@page@)page";

}  // namespace bellwether::page
]])
