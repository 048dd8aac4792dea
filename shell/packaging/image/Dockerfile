# Two images from a folder with the native file. In the unpacked archive for Linux:
#   docker build -f packaging/image/Dockerfile -t hyperscale .
#   docker build -f packaging/image/Dockerfile -t hyperscale-k6 --target with-k6 .
ARG BASE=debian:12-slim
ARG K6=grafana/k6:1.2.3

FROM $BASE AS plain
# The Helm chart's hook needs curl and jq.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates curl jq \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 1654 --user-group --home-dir /tmp --no-create-home app
COPY THIRD-PARTY-NOTICES.txt /usr/share/doc/hyperscale/
COPY hyperscale /usr/local/bin/
USER 1654
WORKDIR /tmp
ENTRYPOINT ["hyperscale"]

# k6's own image has no glibc, so hyperscale cannot start in it.
FROM $K6 AS k6

FROM plain AS with-k6
COPY --from=k6 /usr/bin/k6 /usr/local/bin/

FROM plain
