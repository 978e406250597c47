#include "node/config/strict_values.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

// The number that the program gets, or its complaint. CLI11 itself ignores a wrong value from version 2.4 on.
std::string outcome_of_variable(const char* value) {
    CLI::App app;
    unsigned count = 0;
    app.add_option("--count", count)->envname("STRICT_COUNT");
    read_values_strictly(app);
    const char* program = "program";
    ::setenv("STRICT_COUNT", value, 1);
    std::string complaint;
    try {
        parse_with_variables(app, 1, &program);
    } catch (const CLI::ParseError& error) {
        complaint = error.what();
    }
    ::unsetenv("STRICT_COUNT");
    return complaint.empty() ? std::to_string(count) : complaint;
}

TEST(AVariableOfAnOption, IsReadAsStrictlyAsTheCommandLine) {
    EXPECT_EQ(outcome_of_variable("010"), "10");
    EXPECT_EQ(outcome_of_variable(""), "0");
    EXPECT_EQ(outcome_of_variable("48,003"), "--count or STRICT_COUNT: \"48,003\" is no whole number");
}

}  // namespace
}  // namespace bellwether::node
