// A FakeNode that waits with the patience of these tests.
#pragma once

#include <chrono>
#include <optional>

#include "client/fake_node.hpp"
#include "tests/support/patience.hpp"

namespace bellwether::tests {

class PatientNode : public client::FakeNode {
public:
    using FakeNode::FakeNode;

    template <class Message>
    std::optional<Message> await(std::chrono::milliseconds timeout = patience) {
        return FakeNode::await<Message>(timeout);
    }
};

}  // namespace bellwether::tests
