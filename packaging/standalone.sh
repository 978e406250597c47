#!/bin/sh
# standalone.sh SCRIPT: prints an installer with old_daemons.sh in place of the line that reads it. dpkg runs preinst
# before it unpacks any file, and install.sh also runs from the installed manual.
exec sed -e "/^\. packaging\/old_daemons\.sh\$/{r $(dirname "$0")/old_daemons.sh" -e 'd;}' "$1"
