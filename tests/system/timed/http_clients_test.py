"""HTTP as load balancers, proxies and scrapers speak it."""

from contextlib import closing
from http.client import HTTPConnection

import harness
from harness import request


class Requests(harness.TestCase):
    def connect(self, node):
        return self.enterContext(closing(HTTPConnection("127.0.0.1", node.http_port, timeout=harness.PATIENCE)))

    def test_the_configuration_adds_host_names(self):
        def ask(host):
            return request(a.http_port, "/elections", headers={"Host": host})

        [a] = self.mesh("a", '[http]\nnames = ["a.example.org", "leader_pool"]', http=True, lease=3)
        for host in ("a", "a.", "A.Example.org.:7180", "leader_pool", "[::1]:7180"):
            self.assertEqual(ask(host).status, 200, host)
        refusal = ask('b".example.org:80')
        self.assertEqual(refusal.status, 421)
        self.assertRegex(refusal.json["error"], r"""'b"\.example\.org'.*\[http\] names""")
        a.restart(file=a.file.read_text().replace("leader_pool", "*"))
        self.assertEqual(ask("b.example.org").status, 200)

    def test_the_port_takes_the_large_cookies_of_a_login_proxy(self):
        [a] = self.mesh("a", http=True)
        for size, status in (7900, 200), (12000, 200), (24000, 431):
            self.assertEqual(request(a.http_port, "/live", headers={"Cookie": "login=" + size * "x"}).status, status)

    def test_exactly_128_requests_at_once_are_answered(self):
        [a] = self.mesh("a", http=True)
        clients = [self.connect(a) for _ in range(128)]
        for _ in range(3):  # The first round opens the connections.
            a.pause()
            for client in clients:
                client.request("GET", "/elections")
            a.resume()
            for client in clients:
                self.assertIn(b"elections", client.getresponse().read())


if __name__ == "__main__":
    harness.main()
