"""The examples for HAProxy and nginx, with the real programs, judged by which host a caller reaches.

The hosts are 127.0.0.1 to 127.0.0.3, and the ports of the examples are replaced by free ones.
"""

import queue
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import harness
from harness import holds, request, until

EXAMPLES = harness.ROOT / "client/examples"

NGINX = """
daemon off; pid pid; events {}
http {
    access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi; scgi_temp_path scgi;
    %s
}
"""


def address(node):
    return f"127.0.0.{node.number}"


def nginx_on(node):
    return ["nginx", "-p", str(node.home), "-c", "nginx.conf", "-e", "stderr"]


def start_nginx(node, sites):
    (node.home / "nginx.conf").write_text(NGINX % sites)
    node.spawn(*nginx_on(node))
    until((node.home / "pid").exists, "nginx has started")


class _Balancer(harness.TestCase):
    def setUp(self):
        harness.need("curl", *self.NEEDS)
        self.ports = {port: harness.free_port() for port in (7180, 8000, 8080, 8081)}
        self.hosts = self.mesh("a b c", "[election]\npreempt = false", start=False)

    def boot(self, service_port, listen=True):
        """The service of each host answers with the name of the host."""
        for node in self.hosts:
            self.serve(node, service_port, lambda _, node=node: (200, node.name))
            node.settings["metadata"] = {"service": f"{address(node)}:{self.ports[service_port]}"}
            node.settings["http"] = f"{address(node)}:{self.ports[7180]}" if listen else None
        self.hosts.give(self.hosts.file())
        self.hosts.boot()
        return self.hosts

    def serve(self, node, port, answer):
        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                with suppress(OSError):
                    status, text = answer(self.path)
                    self.wfile.write(f"HTTP/1.0 {status} -\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())

        server = self.enterContext(ThreadingHTTPServer((address(node), self.ports[port]), Handler))
        threading.Thread(target=server.serve_forever, args=[0.1]).start()
        self.addCleanup(server.shutdown)

    def adapted(self, text, node):
        text = re.sub(r"(bind |listen ):?(?=\d)", r"\g<1>127.0.0.1:", text).replace("127.0.0.1", address(node))
        text = re.sub(r"host-([abc])", lambda name: address(self.hosts[name[1]]), text)
        return re.sub(r"\b\d{4}\b", lambda port: str(self.ports[int(port[0])]), text)

    def call(self, node, *options):
        return harness.run("curl", "--silent", *options, f"{address(node)}:{self.ports[8000]}", status=None).text

    def until_reached(self, wanted, *balancers):
        for node in balancers:
            until(lambda: self.call(node) == wanted.name, f"the callers of {node} reach {wanted}")

    def lead_on(self, node):
        return node.spawn(harness.PYTHON, EXAMPLES / "http/lead.py", node.run_dir / "http.sock")

    def expect_callers_to_follow(self, *balancers):
        a, b, _ = self.hosts
        first = self.lead_on(a)
        self.until_reached(a, *balancers)
        self.lead_on(b)
        first.kill()
        self.until_reached(b, *balancers)


class HAProxy(_Balancer):
    NEEDS = ["haproxy"]

    def start_haproxy(self, node, *options):
        (node.home / "haproxy.cfg").write_text(self.adapted((EXAMPLES / "http/haproxy.cfg").read_text(), node))
        return node.spawn("haproxy", "-db", "-f", "haproxy.cfg", *options)

    def boot_with_slow_checks(self):
        """b leads. The checks pass a relay, which delays one for each time that is put into the queue of its node."""
        a, b, _ = self.boot(8080, listen=False)
        delays, over = {node: queue.Queue() for node in self.hosts}, threading.Event()
        for node in self.hosts:
            def relay(path, node=node):
                with suppress(queue.Empty):
                    over.wait(delays[node].get_nowait())
                return request(node.run_dir / "http.sock", path).status, ""  # Without the barrier, which takes time.

            self.serve(node, 7180, relay)
        self.addCleanup(over.set)
        self.lead_on(b)
        self.hosts.until_leads(b, "jobs")
        haproxy = self.start_haproxy(a)

        def down():
            last_words = dict(re.findall(r"leader/(.) is (UP|DOWN)", haproxy.output()))
            return {name for name, word in last_words.items() if word == "DOWN"}

        # The first check alone decides, so on a slow host the leader, too, may be down at first.
        until(lambda: down() == {"a", "c"}, "HAProxy knows the followers")
        self.until_reached(b, a)
        return haproxy, delays

    def test_callers_follow_the_leader(self):
        a, _, _ = self.boot(8080)
        self.start_haproxy(a)
        self.expect_callers_to_follow(a)

    def test_all_callers_reach_the_leader_right_after_a_reload(self):
        haproxy, delays = self.boot_with_slow_checks()
        a, _, c = self.hosts
        for follower in [a, c] * 2:
            delays[follower].put(1)
        # Not with SIGUSR2 to a master process, which ignores that signal for an unknown time after its start.
        self.start_haproxy(a, "-sf", haproxy.pid)
        haproxy.wait()
        with ThreadPoolExecutor(6) as callers:
            self.assertEqual(set(callers.map(self.call, [a] * 12)), {"b"})

    def test_one_slow_or_lost_check_does_not_cut_the_leader_off(self):
        haproxy, delays = self.boot_with_slow_checks()
        a, b, _ = self.hosts
        at_start = len(haproxy.output())
        for seconds in (1, 0, 3600, 0, 0):
            delays[b].put(seconds)
        until(lambda: self.assertEqual(self.call(a), "b") or delays[b].empty(), "these checks are over")
        self.assertNotIn("leader/b is DOWN", haproxy.output()[at_start:])


class Nginx(_Balancer):
    NEEDS = ["nginx", "jq"]

    def follow_with_script(self, node):
        """nginx starts first, with the upstream that the script prints."""
        upstream = re.search("# In nginx: (.*)", (EXAMPLES / "follow/nginx_upstream.sh").read_text())[1]
        sites = upstream.replace("/etc/nginx/", "") + " server { listen 8000; location / { %s; } }"
        start_nginx(node, self.adapted(sites % "proxy_pass http://leader", node))
        return node.spawn("bellwether", "watch", "--exec", f"'{EXAMPLES}/follow/nginx_upstream.sh' leader.conf",
                          env={"NGINX": " ".join(nginx_on(node))})

    def test_callers_of_each_host_follow_the_leader_also_with_large_cookies(self):
        for node in self.boot(8081):
            start_nginx(node, self.adapted((EXAMPLES / "http/nginx.conf").read_text(), node))
        self.expect_callers_to_follow(*self.hosts)
        self.assertEqual(self.call(self.hosts["c"], "--header", "Cookie: a=" + 8000 * "x"), "b")

    def test_the_script_points_it_at_each_new_leader(self):
        first = self.boot(8080).leader()
        balancer = next(node for node in self.hosts if node != first.node)
        watch = self.follow_with_script(balancer)
        self.until_reached(first.node, balancer)
        first.node.kill()
        self.until_reached(self.hosts.leader(above=first.token).node, balancer)
        self.assertNotIn("[emerg]", watch.output())

    def test_the_script_keeps_the_last_good_file(self):
        good = self.boot(8080).leader().node
        watch = self.follow_with_script(good)
        self.until_reached(good, good)
        file = (good.home / "leader.conf").read_text()
        others = set(self.hosts) - {good}
        for failures, (node, service) in enumerate(zip(others, ["127.0.0.1:80800", "127.0.0.1:80 down"]), 1):
            node.settings["metadata"] = {"service": service}
            self.hosts.reload(self.hosts.file())
            node.cli("transfer", node.name)
            watch.until_says(service)
            until(lambda: watch.output().count("ended with status 1") >= failures, "the script has failed")
            until(lambda: (good.home / "leader.conf").read_text() == file, "the good file is back")
            good.run(*nginx_on(good), "-s", "reload")
            holds(lambda: self.call(good) == good.name, "nginx goes on", 0.5)


if __name__ == "__main__":
    harness.main()
