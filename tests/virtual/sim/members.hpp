// Goes through all members of a plain struct without a list of them, so that no new member can be forgotten.
#pragma once

#include <cstddef>
#include <type_traits>

namespace bellwether::sim {

// Stands for the initializer of a member of any type.
struct AnyValue {
    template <class Type>
    operator Type() const;
};

// A struct has as many members as it takes initializers.
template <class Struct, class... Initializers>
consteval std::size_t count_members() {
    if constexpr (requires { Struct{Initializers{}..., AnyValue{}}; }) {
        return count_members<Struct, Initializers..., AnyValue>();
    } else {
        return sizeof...(Initializers);
    }
}

// A structured binding must spell out a name for each member, so each count of members needs a line of its own.
// NOLINTBEGIN(bugprone-macro-parentheses,readability-function-size)
// clang-format off
#define BIND(number, ...) \
    if constexpr (count == (number)) { auto& [__VA_ARGS__] = value; visit(__VA_ARGS__); }
#define BIND_TEN_MORE(number, ...)                          \
    BIND(number + 1, __VA_ARGS__ a)                         \
    BIND(number + 2, __VA_ARGS__ a, b)                      \
    BIND(number + 3, __VA_ARGS__ a, b, c)                   \
    BIND(number + 4, __VA_ARGS__ a, b, c, d)                \
    BIND(number + 5, __VA_ARGS__ a, b, c, d, e)             \
    BIND(number + 6, __VA_ARGS__ a, b, c, d, e, f)          \
    BIND(number + 7, __VA_ARGS__ a, b, c, d, e, f, g)       \
    BIND(number + 8, __VA_ARGS__ a, b, c, d, e, f, g, h)    \
    BIND(number + 9, __VA_ARGS__ a, b, c, d, e, f, g, h, i) \
    BIND(number + 10, __VA_ARGS__ a, b, c, d, e, f, g, h, i, j)
#define TEN(x) x##0, x##1, x##2, x##3, x##4, x##5, x##6, x##7, x##8, x##9,

// Calls `visit` once, with all members of `value` in their order; not at all if there are none. If the count were
// wrong, the binding would not compile.
template <class Struct, class Visit>
void with_members(Struct& value, const Visit& visit) {
    static_assert(std::is_aggregate_v<std::remove_const_t<Struct>>, "a class with private members needs its own case");
    constexpr std::size_t count = count_members<std::remove_const_t<Struct>>();
    static_assert(count <= 80, "add a line below");
    BIND_TEN_MORE(0, )
    BIND_TEN_MORE(10, TEN(k))
    BIND_TEN_MORE(20, TEN(k) TEN(l))
    BIND_TEN_MORE(30, TEN(k) TEN(l) TEN(m))
    BIND_TEN_MORE(40, TEN(k) TEN(l) TEN(m) TEN(n))
    BIND_TEN_MORE(50, TEN(k) TEN(l) TEN(m) TEN(n) TEN(o))
    BIND_TEN_MORE(60, TEN(k) TEN(l) TEN(m) TEN(n) TEN(o) TEN(p))
    BIND_TEN_MORE(70, TEN(k) TEN(l) TEN(m) TEN(n) TEN(o) TEN(p) TEN(q))
}
// clang-format on
// NOLINTEND(bugprone-macro-parentheses,readability-function-size)

#undef BIND
#undef BIND_TEN_MORE
#undef TEN

}  // namespace bellwether::sim
