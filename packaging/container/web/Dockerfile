# Your service with `bellwether run`. Any base will do, because the program needs no library.
FROM python:3.12-slim
COPY --from=bellwether:0.17.0 /usr/bin/bellwether /usr/bin/
COPY web.py /usr/local/bin/web
CMD ["bellwether", "run", "--election", "web", "--restart", "--", "web"]
