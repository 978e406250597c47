import os
import re
import tempfile

from bellwether import _cause, _reports, _session, _watch, testing

PATIENCE = 60  # Seconds. Only a test that fails waits so long, so it can be generous to a busy host.
testing.PATIENCE = _session.REPORT_TIMEOUT = _reports.REPORT_TIMEOUT = PATIENCE
_cause.SILENCE = _watch.SILENCE = PATIENCE

# The path of a socket has at most 107 bytes, and tests look for paths with regular expressions.
if not re.fullmatch(r"[\w/-]{1,24}", tempfile.gettempdir(), re.ASCII) and os.access("/tmp", os.W_OK):
    tempfile.tempdir = os.environ["TMPDIR"] = "/tmp"
