#include "tools/cli/source/http_reader.hpp"

#include <gtest/gtest.h>

#include <string>

namespace bellwether::cli {
namespace {

HttpReader reader_after(const std::string& fields_and_body) {
    HttpReader reader;
    for (const char& byte : "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n" + fields_and_body)
        reader.read({&byte, 1});
    return reader;
}

TEST(AnHttpReader, NeedsNoCloseAfterALengthOrTheLastChunk) {
    for (const char* rest :
         {"content-LENGTH:11 \r\n\r\nhello\nworld, and more",
          "Content-Length: 1\r\nTransfer-Encoding: Chunked\r\n\r\n1;a=b\r\nh\r\nA\r\nello\nworld\r\n0\r\n"}) {
        HttpReader reader = reader_after(rest);
        EXPECT_EQ(reader.state(), HttpReader::State::complete) << rest;
        EXPECT_EQ(reader.take().body, "hello\nworld");
    }
}

TEST(AnHttpReader, TakesACloseForTheEndOnlyIfNoOtherWasAnnounced) {
    for (const std::string field : {"Server: a", "Content-Length: 99", "Transfer-Encoding: chunked"}) {
        HttpReader reader = reader_after(field + "\r\n\r\n1\r\na\r\n");
        EXPECT_EQ(reader.state(), HttpReader::State::incomplete);
        reader.note_close();
        EXPECT_EQ(reader.state() == HttpReader::State::complete, field == "Server: a") << field;
    }
}

TEST(AnHttpReader, RefusesWrongLengthsAndEncodings) {
    for (const char* rest :
         {"Content-Length: -1\r\n", "Content-Length: 18446744073709551616\r\n",
          "Content-Length: 1\r\nContent-Length: 2\r\n", "Transfer-Encoding: gzip, chunked\r\n",
          "Transfer-Encoding: chunked\r\n\r\nx\r\n", "Transfer-Encoding: chunked\r\n\r\n1\r\nab\r\n"}) {
        EXPECT_EQ(reader_after(rest).state(), HttpReader::State::malformed) << rest;
    }
}

}  // namespace
}  // namespace bellwether::cli
