#include "node/config/document.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <variant>

namespace bellwether::node {
namespace {

constexpr std::string_view too_deep = "nested deeper than 32 levels: each dot of a key and each open bracket is one";

Table table_of(std::string_view text) {
    const auto document = parse_document(text);
    if (!document) {
        ADD_FAILURE() << to_line("text", document.error());
        return {};
    }
    return document.value();
}

TEST(Documents, KnowWhereEachKeyAndValueStands) {
    const Table table = table_of("a = 1\n  [b]\nc = \"x\"\n");
    ASSERT_NE(table.find("b"), nullptr);
    EXPECT_EQ(table.find("a")->place, (Place{1, 1}));
    EXPECT_EQ(table.find("a")->value.place, (Place{1, 5}));
    EXPECT_EQ(table.find("b")->value.place, (Place{2, 3}));
    EXPECT_EQ(std::get<Table>(table.find("b")->value.data).find("c")->value.place, (Place{3, 5}));
    EXPECT_EQ(table.find("c"), nullptr);
}

// What edits a file goes by these. Columns count characters, not bytes.
TEST(Documents, KnowWhereEachValueEnds) {
    const Table table = table_of("a = \"ä\"  # c\nb = [ 1,\n  2 ]\nc = { d = 1 }\n[e]\n");
    EXPECT_EQ(table.find("a")->value.end, (Place{1, 8}));
    EXPECT_EQ(table.find("b")->value.end, (Place{3, 6}));
    EXPECT_EQ(std::get<Array>(table.find("b")->value.data).at(1).end, (Place{3, 4}));
    EXPECT_EQ(table.find("c")->value.end, (Place{4, 14}));
    EXPECT_EQ(table.find("e")->value.end, (Place{5, 4}));
}

TEST(Documents, NameTheTypeOfEachValue) {
    const Table table = table_of("a='x'\nb=1\nc=true\nd=[]\ne={}\nf=1.5\ng=2020-01-01\n");
    EXPECT_EQ(table.find("a")->value.type(), "a string");
    EXPECT_EQ(table.find("b")->value.type(), "an integer");
    EXPECT_EQ(table.find("c")->value.type(), "a boolean");
    EXPECT_EQ(table.find("d")->value.type(), "an array");
    EXPECT_EQ(table.find("e")->value.type(), "a table");
    EXPECT_EQ(table.find("f")->value.type(), "a float");
    EXPECT_EQ(table.find("g")->value.type(), "a date or time");
}

TEST(Documents, WithASyntaxErrorAreThatErrorAlone) {
    const auto document = parse_document("a = 1\na = 2\nb =\n");
    ASSERT_FALSE(document);
    EXPECT_EQ(document.error().line, 2);
}

TEST(Documents, AreRefusedWhereTheyWouldBeTooDeepToWalk) {
    std::string dots;
    for (int i = 0; i < 100'000; ++i) {
        dots += ".a";
    }
    const auto document = parse_document("a = 1\n[b" + dots + "]\n");
    ASSERT_FALSE(document);
    EXPECT_EQ(document.error(), (ConfigError{2, 1, std::string{too_deep}}));
}

// In brackets that are open across lines, as well.
TEST(Documents, AreRefusedWhereManyShortKeysNestTooDeep) {
    std::string text = "a = 1\n";
    for (int i = 0; i < 100; ++i) {
        text += "b.b.b = [\n{";
    }
    const auto document = parse_document(text);
    ASSERT_FALSE(document);
    EXPECT_EQ(document.error().text, too_deep);
}

// Whatever the string, a key behind it is seen for what it is: too deep, or not.
TEST(Documents, KnowWhereAStringEnds) {
    constexpr std::array<std::string_view, 9> pieces{"\"", "'", "\\", "\\\"", "#", ".", "a", "\n", "\"\""};
    constexpr std::array<std::string_view, 4> quotes{"\"", "'", "\"\"\"", "\'\'\'"};
    std::mt19937 random{1};
    std::string deep = ", d";
    for (int i = 0; i < 100; ++i) deep += ".d";
    deep += " = 1 }\n";
    int strings = 0;
    for (int i = 0; i < 20'000; ++i) {
        std::string literal{quotes.at(random() % quotes.size())};
        const std::string end = literal;
        for (auto left = random() % 6; left > 0; --left) literal += pieces.at(random() % pieces.size());
        literal += end;
        if (!parse_document("a = { b = " + literal + " }\n").has_value()) continue;
        ++strings;
        const auto too_deep_behind = parse_document(("a = { b = " + literal).append(deep));
        ASSERT_FALSE(too_deep_behind) << literal;
        EXPECT_EQ(too_deep_behind.error().text, too_deep) << literal;
        EXPECT_TRUE(parse_document("a = { b = " + literal + ", d.d = 1 }\n").has_value()) << literal;
    }
    EXPECT_GT(strings, 1000);
}

TEST(Documents, MayHaveAnyNumberOfDotsThatAreNotInKeys) {
    const std::string dots(1000, '.');
    const Table table =
        table_of("a = \"" + dots + "\"  # " + dots + "\nb = '" + dots + "'\nc = \"\\\"" + dots + "\\\"\"\n");
    EXPECT_EQ(std::get<std::string>(table.find("a")->value.data), dots);
    EXPECT_EQ(std::get<std::string>(table.find("c")->value.data), "\"" + dots + "\"");
}

std::string wrong_with(std::string_view text) {
    const auto document = parse_document(text);
    return document ? "nothing" : document.error().text;
}

TEST(SyntaxErrors, OfATextWithoutQuotesSayThatItNeedsThem) {
    constexpr std::string_view hint = "not TOML: text needs straight quotes, as in name = \"alpha\"";
    for (const char* value : {"tcp://127.0.0.1:21101", "alpha", "node-a", "300ms", "10.0.0.1:7101", "fd00::1", "~/keys",
                              "\u201cfiles\u201d"}) {
        EXPECT_EQ(wrong_with("a = 1\nb = " + std::string{value} + "\n"), hint) << value;
        EXPECT_EQ(wrong_with("a = { c = 1, b = " + std::string{value} + " }"), hint) << value;
    }
}

TEST(SyntaxErrors, OfAWordOfAnotherLanguageForABooleanNameTheTwoThereAre) {
    EXPECT_EQ(wrong_with("a = no\n"), "not TOML: \"no\" is not a boolean: write true or false, without quotes");
    EXPECT_EQ(wrong_with("a = True # so\n"),
              "not TOML: \"True\" is not a boolean: write true or false, without quotes");
}

TEST(SyntaxErrors, OfAStringThatDoesNotEndNameTheQuote) {
    EXPECT_EQ(wrong_with("a = \"b\nc = 1\n"), "not TOML: a string has no closing quote on its line");
    EXPECT_EQ(wrong_with("a = 'b"), "not TOML: a string has no closing quote on its line");
}

TEST(SyntaxErrors, OfAnotherEncodingNameTheRightOne) {
    for (const std::string_view text : {std::string_view{"# M\xfcnchen\n"}, std::string_view{"\xff\xfe#\0", 4}}) {
        EXPECT_EQ(wrong_with(text), "not TOML: a character is not UTF-8: save the file in that encoding");
    }
}

TEST(SyntaxErrors, OfCommonKindsSayWhatIsRight) {
    constexpr std::string_view line = "not TOML: a line is key = value, a [table] or a # comment";
    for (const char* text : {"// a\n", "; a\n", "<<<<<<< HEAD\n", "\"a\"\n= 1"}) {
        EXPECT_EQ(wrong_with(text).rfind("not TOML: a", 0), 0U) << text;
    }
    EXPECT_EQ(wrong_with("// a\n"), line);
    EXPECT_EQ(wrong_with("a: b\n"), "not TOML: a key needs = and a value, as in name = \"alpha\"");
    EXPECT_EQ(wrong_with("a =\n"), "not TOML: a key needs a value, as in name = \"alpha\"");
    EXPECT_EQ(wrong_with("[a\nb = 1\n"), "not TOML: the [ of a table needs its ] on the same line");
    EXPECT_EQ(wrong_with("a = { b = 1,\n c = 2 }\n"), "not TOML: a table in { } must be on one line");
    EXPECT_EQ(wrong_with("a = 1 // b\n"), "not TOML: a value ends its line: only a # comment may follow");
    constexpr std::string_view twice =
        "not TOML: the file has this key or table twice: keep one, with all that belongs to it";
    EXPECT_EQ(wrong_with("a = 1\na = 2\n"), twice);
    EXPECT_EQ(wrong_with("[a]\nb = 1\n[a]\nc = 1\n"), twice);
    for (const char* text : {"[node]\n[node]\n", "[[node]]\n[node]\n", "[node]\n[[node]]\n"}) {
        EXPECT_EQ(wrong_with(text), "not TOML: each node begins with a line [[node]], in double brackets") << text;
    }
}

TEST(SyntaxErrors, OfOtherKindsAreThoseOfTheParser) {
    EXPECT_EQ(wrong_with("a = 01\n"), "not TOML: Error while parsing decimal integer: leading zeroes are prohibited");
    EXPECT_EQ(wrong_with("a =\u00a01\n"),
              "not TOML: Error while parsing key-value pair: expected space or tab, saw '\\u00A0'");
}

// Were it an escape sequence of a terminal.
TEST(SyntaxErrors, QuoteWhatTheyStumbledOverPrintable) {
    EXPECT_EQ(wrong_with("a = [\nt\x1b[2J"), "not TOML: Error while parsing boolean: expected 'true', saw 't\\x1b'");
}

}  // namespace
}  // namespace bellwether::node
