// Linked into the static programs only. A static glibc has the lookups "files" and "dns" built in. For any other word
// in the host's nsswitch.conf it would load the host's module, and with it a second C library, which can crash.
#include <nss.h>

namespace {

[[gnu::constructor]] void use_built_in_lookups() {
    __nss_configure_lookup("hosts", "files dns");
    __nss_configure_lookup("passwd", "files");
    __nss_configure_lookup("group", "files");
}

}  // namespace
