# docker build -t lynxdb:0.12.0 .
# See docs/guide/docker.md.

FROM debian:12 AS build
WORKDIR /src
# Not the image gcc:16: its standard library needs the glibc of Debian 13, and so would the program.
COPY scripts/install-toolchain scripts/common.sh scripts/
RUN scripts/install-toolchain /toolchain
ENV PATH=/toolchain/bin:$PATH
COPY scripts/install-deps scripts/
RUN scripts/install-deps --manual && apt-get update && apt-get install -y --no-install-recommends tzdata
COPY . .
RUN scripts/build
RUN scripts/package --binary build/release/lynxdb --output /package \
 && tar -xzf /package/lynxdb-*.tar.gz -C /package --strip-components=1 \
 && scripts/image-root /image /package/lynxdb /package/LICENSE /package/LICENSES-OF-LIBRARIES

FROM scratch
LABEL org.opencontainers.image.title="LynxDB" org.opencontainers.image.description="Log analytics database"
COPY --from=build /image /
ENV PATH=/usr/bin HOME=/var/lib/lynxdb LYNXDB_LISTEN=:3100 LYNXDB_DATA_DIR=/var/lib/lynxdb LYNXDB_AUTH_ENABLED_FOR_NEW_STORE=true
USER 65532:65532
VOLUME /var/lib/lynxdb
EXPOSE 3100 9400
HEALTHCHECK --interval=10s --timeout=10s --start-period=5m CMD ["lynxdb", "health"]
ENTRYPOINT ["lynxdb"]
CMD ["server"]
