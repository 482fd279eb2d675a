# In the root of the repository:  docker build -f packaging/container/Dockerfile -t seikan:0.6.0 .
FROM docker.io/library/golang:1.27-bookworm AS build
WORKDIR /src
COPY . .
RUN make image-files && mv build/stage/image-* /files

# make image replaces this stage by files that were built on the host.
FROM scratch AS files
COPY --from=build /files /

FROM scratch
COPY --from=files /readonly /
COPY --from=files --chown=10001:0 /writable /
ENV PATH=/opt/seikan/bin \
    SEATUNNEL_HOME=/opt/seikan \
    SEIKAN_STATE_DIR=/var/lib/seikan \
    SEIKAN_CLUSTER_NAME=seatunnel \
    SEIKAN_CLUSTER_KEY_FILE=/var/lib/seikan/seikan-cluster.key \
    SEIKAN_MEMBERS=localhost
LABEL org.opencontainers.image.title=Seikan org.opencontainers.image.licenses=Apache-2.0
USER 10001:0
WORKDIR /data
VOLUME /var/lib/seikan
EXPOSE 5801/tcp 5801/udp 8080/tcp
ENTRYPOINT ["seikan"]
CMD ["server"]
