from bellwether import _session, _watch, testing

PATIENCE = 60  # Seconds. Only a test that fails waits so long, so it can be generous to a busy host.
testing.PATIENCE = _session.REPORT_TIMEOUT = _watch.SILENCE = PATIENCE
