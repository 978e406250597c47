#include "tools/cli/source/from_json.hpp"

#include <string>

#include <gtest/gtest.h>

namespace bellwether::cli {
namespace {

TEST(AFrameFromJson, KeepsEachValueAndTheOrderOfTheKeys) {
    std::string many = "[0";
    for (int each = 1; each < 70'000; ++each) many += "," + std::to_string(each);
    for (const std::string& text :
         {std::string{R"({"z":[null,true,false,{},[]],"a":{"":"Zürich\n\u0000\u001b"}})"},
          std::string{"[0,256,18446744073709551615,-1,-9223372036854775808]"}, many + "]", '"' + many + '"'}) {
        EXPECT_EQ(protocol::to_json(frame_from_json(text).value()), text);
    }
}

TEST(AFrameFromJson, IsNotMadeOfWhatNoDaemonSends) {
    for (const char* text : {"", "<html>", R"({"cut":[1,)", "{} {}", "]", "1.5", "\"\xff\""}) {
        EXPECT_FALSE(frame_from_json(text)) << text;
    }
    EXPECT_FALSE(frame_from_json(std::string(1'000'000, '[') + std::string(1'000'000, ']')));
}

}  // namespace
}  // namespace bellwether::cli
