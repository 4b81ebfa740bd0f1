# The Weir image. docs/DEPLOYMENT.md describes its ports, volume and variables.
FROM debian:12 AS build
WORKDIR /src
COPY tests/setup.sh tests/setup.sh
RUN tests/setup.sh --with all
COPY . .
RUN cmake --preset package
RUN cmake --build --preset package --target weir_installable
RUN cpack --config build/package/CPackConfig.cmake

FROM debian:12-slim
# A fixed user id keeps volumes readable when the image is rebuilt.
RUN groupadd --gid 9092 weir && \
    useradd --uid 9092 --gid weir --home-dir /var/lib/weir --shell /usr/sbin/nologin weir
COPY packaging/container/dpkg.cfg /etc/dpkg/dpkg.cfg.d/weir
RUN --mount=from=build,source=/src/build/package/packages,target=/packages \
    apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /packages/*.deb && \
    apt-get clean && rm -rf /var/lib/apt/lists/*
COPY --chmod=644 packaging/container/node.toml /etc/weir/node.toml
COPY --chmod=755 packaging/container/health.sh /usr/local/bin/weir-health
USER 9092:9092
WORKDIR /var/lib/weir
VOLUME /var/lib/weir
EXPOSE 8083 9092 29092
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["weir-health"]
ENTRYPOINT ["weir"]
CMD ["run", "/etc/weir"]
