#include "protocol/step/ending.hpp"

#include <variant>

namespace bellwether::protocol {

std::optional<WorkEnd> end_told_by(const SessionEvent& event) {
    if (const auto* resign = std::get_if<SessionResign>(&event.news)) {
        return WorkEnd{.exit_status = resign->exit_status, .failure = resign->failure, .late = resign->late};
    }
    if (const auto* alive = std::get_if<SessionAlive>(&event.news); alive != nullptr && alive->exit_status) {
        return WorkEnd{.exit_status = alive->exit_status, .failure = alive->failure};
    }
    const auto* lost = std::get_if<SessionLost>(&event.news);
    const bool has_died =
        std::holds_alternative<SessionGone>(event.news) || (lost != nullptr && lost->why == SessionLost::Why::died);
    return has_died ? std::optional{WorkEnd{.died = true}} : std::nullopt;
}

Ending ending_of(const WorkEnd& end) {
    if (end.froze) return Ending::froze;
    if (end.late) return Ending::interrupted;
    if (end.failure != session::Failure::none) return Ending::failed;
    if (end.died) return Ending::died;
    if (!end.exit_status || is_clean_stop(end)) return Ending::given_up;
    return end.exit_status == 0 ? Ending::succeeded : Ending::failed;
}

bool is_clean_stop(const WorkEnd& end) {
    return SessionResign{.exit_status = end.exit_status, .failure = end.failure}.was_stopped();
}

std::string how_it_failed(const WorkEnd& end) {
    if (end.froze) return "froze";
    if (end.died) return end.hung_up ? "died or closed its connection" : "died";
    std::string with_status = "ended with status " + std::to_string(end.exit_status.value_or(0));
    switch (end.failure) {
        case session::Failure::early: return (end.exit_status > 0 ? with_status : "ended") + " soon after its start";
        case session::Failure::out_of_memory: return "was killed for lack of memory";
        case session::Failure::stuck: return "was stuck";
        case session::Failure::none: break;
    }
    return with_status;
}

}  // namespace bellwether::protocol
