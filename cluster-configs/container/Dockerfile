# One image for nodes, `holdfast dev` and holdfast-payments. In the repository's folder:
#     docker build -t holdfast --build-arg COMMIT=$(git rev-parse HEAD) \
#         -f cluster-configs/container/Dockerfile .

FROM swift:6.3-bookworm AS build
RUN apt-get update \
    && apt-get install -y --no-install-recommends libsqlite3-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /holdfast
COPY Package.swift ./
COPY Sources Sources
COPY Tests Tests
COPY scripts scripts
ARG COMMIT=unknown
RUN HOLDFAST_COMMIT=$COMMIT scripts/parts/package/programs /programs holdfast holdfast-payments

# msmtp sends mail, qrencode draws its tickets, rclone copies the backup off site, and socat carries
# restored data to the nodes' pods.
FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
        ca-certificates libcurl4 libsqlite3-0 libstdc++6 msmtp qrencode rclone socat \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --no-create-home --shell /usr/sbin/nologin holdfast \
    && install -d -m 700 -o holdfast -g holdfast /var/lib/holdfast
COPY --from=build /programs/ /usr/local/bin/
# By number, so that Kubernetes sees that it is not root.
USER 10001:10001
CMD ["holdfast", "--help"]
