// Prints each change of the leader, with cppzmq and msgpack-cxx alone. docs/announcements.md has the fields.
//     g++ -std=c++23 -DMSGPACK_NO_BOOST client/examples/subscriber.cpp -lzmq -o subscriber
//     ./subscriber ipc://$BELLWETHER_RUN_DIR/leader.sock
#include <msgpack.hpp>
#include <zmq_addon.hpp>
#include <iostream>

struct News {
    std::optional<std::string> leader;
    std::uint64_t token = 0;
    MSGPACK_DEFINE_MAP(leader, token)
};

int main(int argc, char** argv) try {
    zmq::context_t context;
    zmq::socket_t socket{context, zmq::socket_type::sub};
    socket.set(zmq::sockopt::subscribe, "leader/default/");
    socket.set(zmq::sockopt::rcvtimeo, 3000);  // The daemon repeats its news each second.
    socket.connect(argc == 2 ? argv[1] : "");  // ZeroMQ reconnects after each restart of the daemon.
    for (std::string shown;;) {
        std::string line = "the daemon is silent";
        zmq::multipart_t frames;  // The topic and the body. Of all messages that wait, only the newest counts.
        for (int flags = 0; frames.recv(socket, flags); flags = ZMQ_DONTWAIT) {
            const auto news = msgpack::unpack(frames[1].data<char>(), frames[1].size())->as<News>();
            line = news.leader ? *news.leader + " leads, token " + std::to_string(news.token) : "no leader";
        }
        if (line != shown) std::cout << (shown = line) << std::endl;
    }
} catch (const std::exception& error) {
    std::cerr << error.what() << "\nUsage: subscriber ipc://RUN_DIR/leader.sock\n";
    return 2;
}
