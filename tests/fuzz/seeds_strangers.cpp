// What clients send to the HTTP interface, and to a socket between nodes before they have shown a key. Also what
// servers answer to `--url`.
#include <initializer_list>
#include <string>
#include <string_view>

#include "tests/fuzz/seeds.hpp"

namespace bellwether::fuzz {

namespace {

Input as_input(const std::string& bytes) { return {bytes.begin(), bytes.end()}; }

std::string after_length(std::string_view bytes) { return static_cast<char>(bytes.size()) + std::string{bytes}; }

std::string http_request(const std::string& line, const std::string& body = "") {
    const std::string length = body.empty() ? "" : "Content-Length: " + std::to_string(body.size()) + "\r\n";
    return line + " HTTP/1.1\r\nHost: localhost:7100\r\n" + length + "\r\n" + body;
}

// The 64 bytes with which ZMTP 3 begins.
std::string zmtp_opening(std::string_view mechanism) {
    std::string bytes = '\xff' + std::string(8, '\0') + "\x7f\3\1" + std::string{mechanism};
    bytes.resize(64);
    return bytes;
}

std::string zmtp_ready(std::string_view identity) {
    const auto property = [](std::string_view name, std::string_view value) {
        return after_length(name) + std::string(3, '\0') + after_length(value);
    };
    return after_length("READY") + property("Socket-Type", "DEALER") + property("Identity", identity);
}

Input zap_parts(std::initializer_list<std::string_view> parts) {
    std::string bytes;
    for (const std::string_view part : parts) bytes += after_length(part);
    return as_input(bytes);
}

}  // namespace

Seeds http_seeds() {
    const auto local = [](const std::string& requests) { return as_input("0" + requests); };
    const auto remote = [](const std::string& requests) { return as_input("1" + requests); };
    return {{"reads", remote(http_request("GET /elections") + http_request("HEAD /leader/default") +
                             http_request("OPTIONS /elections/a%2Db") + http_request("GET /events"))},
            {"of_the_node", remote(http_request("GET /mesh") + http_request("GET /metrics") +
                                   http_request("GET /ready") + http_request("GET /live") + http_request("HEAD /"))},
            {"proxy", remote(http_request("GET http://[::1]:7100/leader") + http_request("GET http://Other.org./"))},
            {"stranger_leads", remote(http_request("POST /lead/orders-0/stopped?token=1001&secret=$SECRET"))},
            {"browser", local("POST /lead HTTP/1.1\r\nHost: a\r\nOrigin: http://a\r\n\r\n")},
            {"leads",
             local(http_request("POST /lead/web?priority=5&forks=1", R"({"url":"http://a","ports":[1,-2,null]})"))},
            {"chunks", local("POST /lead/web?shards=2 HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
                             "2\r\n{}\r\n0\r\n\r\n")},
            {"job", local(http_request("POST /lead/backup?once_per=1h&time=1800000000&utc_offset=-3600&wait_ms=500"))},
            {"inner_lock", local("POST /lead/a?lock=1&priority=1 HTTP/1.1\r\nHost: a\r\nInner-Lock: 1\r\n"
                                 "Lock-Call: endless blocks=a:1001 inside=b:2001\r\nStuck-After-Ms: never\r\n\r\n")},
            {"default_wait", local("POST /lead/backup?once_per=1h HTTP/1.1\r\nHost: a\r\nDefault-Wait: 1\r\n\r\n")},
            {"service", local("POST /lead/web HTTP/1.1\r\nHost: a\r\nService: 1\r\n\r\n")},
            {"shard_stops", local(http_request("POST /lead/orders-0/started?token=1001") +
                                  http_request("POST /lead/orders-0/stopped?token=1001&unused=1") +
                                  http_request("POST /lead/orders-1/stopped?token=1001&secret=$SECRET&status=3"))},
            {"shard_hangs", local(http_request("POST /lead/orders-2/stopped?token=1001&failure=stuck&busy=1") +
                                  http_request("POST /lead/orders-2/ready?secret=$SECRET"))},
            {"set_leaves", local(http_request("POST /lead/orders/leaving?secret=$SECRET") +
                                 http_request("POST /lead/orders-1/stopped?token=1001") +
                                 http_request("POST /lead/orders/stopped?secret=$SECRET"))}};
}

Seeds url_seeds() {
    const std::string ok = "\2HTTP/1.1 200 OK\r\n";
    return {
        {"until_the_close", as_input(ok + "\r\n" + R"({"type":"status","status":{"cluster":"a","peers":[{"id":1}]}})")},
        {"length", as_input(ok + "Content-Length: 9\r\n\r\n[-1,null]")},
        {"chunks", as_input(ok + "transfer-encoding: chunked\r\n\r\n1;a=b\r\n{\r\n1\r\n}\r\n0\r\nA: b\r\n\r\n")},
        {"hints", as_input("\7HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.0 204\r\n\r\n")}};
}

Seeds greeting_seeds() {
    const std::string reads{"\x20\0", 2};  // 33 bytes at a time, and no limit.
    const std::string plain = zmtp_opening("NULL");
    const std::string reserved{"\0\1\2\3\4", 5};
    return {{"plain", as_input(reads + plain + '\4' + after_length(zmtp_ready("")) + '\0' + after_length("message"))},
            {"reserved_id", as_input(reads + plain + '\4' + after_length(zmtp_ready(reserved)))},
            {"long_size", as_input(reads + plain + '\6' + std::string(7, '\0') + after_length(zmtp_ready("me")))},
            {"curve", as_input(reads + zmtp_opening("CURVE") + '\4' + after_length("\5HELLO"))},
            {"flood", as_input("\7\x0b" + zmtp_opening("CURVE") + std::string(100, 'x'))},
            {"version_2", as_input(reads + '\xff' + std::string(8, '\0') + "\x7f\1\5")}};
}

Seeds zap_seeds() {
    const auto shows = [](char digit) {
        return zap_parts({"1.0", "1", "mesh", "192.0.2.1", "", "CURVE", std::string(32, digit)});
    };
    return {{"own_key", shows('1')},
            {"peer", shows('2')},
            {"stranger", shows('3')},
            {"password", zap_parts({"1.0", "1", "mesh", "192.0.2.1", "", "PLAIN", "user", "word"})}};
}

}  // namespace bellwether::fuzz
