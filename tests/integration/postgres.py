"""A PostgreSQL server that belongs to a test."""

import os
import shutil
import signal
import subprocess
import tempfile
from contextlib import contextmanager
from pathlib import Path

import harness
from harness.places import environment

PROGRAMS = max(Path("/usr/lib/postgresql").glob("*/bin"), default=Path("/usr/bin"))


class Postgres:
    def __init__(self, host=None):
        """It listens on a Unix socket, and with a host of a mesh that has `lan=True` also on the address of that."""
        harness.need(str(PROGRAMS / "postgres"))
        self._home, self._as_user = Path(tempfile.mkdtemp(prefix="")), []
        self._clients = []
        if os.geteuid() == 0:  # The server refuses to run as root.
            shutil.chown(self._home, 65534)
            self._as_user = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
        self.env = {name: value for name, value in environment().items() if not name.startswith("PG")}
        self.env |= {"PGHOST": str(self._home), "PGPORT": "5432", "PGUSER": "test", "PGDATABASE": "postgres",
                     "PSQLRC": os.devnull, "PATH": f"{PROGRAMS}:{self.env['PATH']}"}
        data = self._home / "data"
        harness.run(*self._as_user, "initdb", "--no-sync", "--no-locale", "--encoding=UTF8", "--username=test", data,
                    cwd=self._home, env=self.env)
        (data / "pg_hba.conf").write_text("local all all trust\nhost all all samenet trust\n")
        command = [*self._as_user, PROGRAMS / "postgres", "-D", data, "-k", self._home, "-p", 5432, "-F"]
        if host:
            self._server = host.spawn(*command, "-h", host.address, cwd=self._home)
        else:
            self._server = harness.Process([*command, "-h", ""], self._home / "server.log", cwd=self._home)
        self._server.until_says("ready to accept connections")

    def sql(self, text, database="postgres"):
        return harness.run("psql", "-qAt", "-v", "ON_ERROR_STOP=1", database, input=text, env=self.env).out.strip()

    def session(self, text, database="postgres"):
        """A psql that has been given this text, and waits for more."""
        log = self._home / f"psql-{len(self._clients)}.log"
        psql = harness.Process(["psql", "-v", "VERBOSITY=verbose", database], log, env=self.env, stdin=subprocess.PIPE)
        self._clients.append(psql)
        print(text, file=psql.stdin, flush=True)
        return psql

    @contextmanager
    def pooled(self, user, mode="transaction", size=5):
        """A PgBouncer before the server. Yields its parameters for a connection string."""
        harness.need("pgbouncer")
        (self._home / "users").write_text(f'"{user}" ""\n')
        (self._home / "pgbouncer.ini").write_text(
            f"[databases]\n* = host={self._home} port=5432\n"
            f"[pgbouncer]\nunix_socket_dir = {self._home}\nlisten_port = 6432\nauth_type = trust\nauth_file = users\n"
            f"pool_mode = {mode}\ndefault_pool_size = {size}\nserver_round_robin = 1\n")
        pool = harness.Process([*self._as_user, "pgbouncer", "pgbouncer.ini"], self._home / f"{mode}-{size}.log",
                               cwd=self._home)
        try:
            harness.until(lambda: harness.run("pg_isready", "-p", 6432, env=self.env, status=None).status == 0,
                          "PgBouncer answers")
            yield f"host={self._home} port=6432 user={user}"
        finally:
            pool.close()

    def end_sessions(self):
        for psql in self._clients:
            psql.close()
        self.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity "
                 "WHERE backend_type = 'client backend' AND usename = user AND pid <> pg_backend_pid()")

    def close(self):
        self.end_sessions()
        self._server.stop(signal.SIGINT)
