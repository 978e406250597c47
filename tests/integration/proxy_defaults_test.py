"""HAProxy and nginx in front of the daemons, with as few settings as they need."""

from contextlib import closing, suppress

import harness
from harness import request, until


def ask(port, path):
    """The JSON of a good answer; empty while the proxy starts or has no server."""
    with suppress(ConnectionError):
        if (response := request(port, path)).status == 200:
            return response.json
    return {}


class ProxyDefaults(harness.TestCase):
    def test_the_default_check_of_haproxy_finds_the_leader(self):
        harness.need("haproxy")
        a, b, c = mesh = self.mesh(http=True)
        port = harness.free_port()
        (a.home / "haproxy.cfg").write_text(f"""
            listen leader
                mode http
                bind 127.0.0.1:{port}
                option httpchk /leader
            """ + "".join(f"server {node} 127.0.0.1:{node.http_port} check inter 500ms\n" for node in mesh))
        a.spawn("haproxy", "-db", "-n", 100, "-f", "haproxy.cfg")

        def reached():
            return {ask(port, "/elections/default").get("node") for _ in range(6)}

        until(lambda: reached() == {"a"}, "all requests reach a")
        a.cli("transfer", "c")
        until(lambda: reached() == {"c"}, "all requests reach c")

    def test_events_pass_nginx(self):
        harness.need("nginx")
        a, b = self.mesh("a b", '[http]\nnames = ["nodes"]', http=True)
        port = harness.free_port()
        folders = " ".join(f"{kind}_temp_path tmp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (a.home / "nginx.conf").write_text(f"""
            daemon off; pid nginx.pid; error_log stderr; events {{}}
            http {{
                access_log off; {folders}
                upstream nodes {{ server 127.0.0.1:{a.http_port}; }}
                server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass http://nodes; }} }}
            }}""")
        a.spawn("nginx", "-e", "stderr", "-p", a.home, "-c", "nginx.conf")
        until(lambda: ask(port, "/elections"), "nginx answers")
        with closing(harness.Stream(port, "/events", "GET")) as stream:
            until(lambda: stream.events and stream.events[-1]["leader"] == "a", "the first event comes")
            a.cli("transfer", "b")
            until(lambda: stream.events[-1]["leader"] == "b", "the change comes")


if __name__ == "__main__":
    harness.main()
