# SPDX-License-Identifier: Apache-2.0
# One controller and one storage node, which can take the place of a one-broker Kafka container.
FROM scratch
LABEL org.opencontainers.image.title="Weir standalone" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY standalone.root/ /
# An empty volume takes its owner from the image. There is no VOLUME, because the start script
# could not tell an anonymous volume from the one that the user has mounted.
COPY --chown=1000:1000 standalone.owned/lib/ /var/lib/
COPY --chown=1000:1000 standalone.owned/tmp/ /tmp/
# Testcontainers edits Confluent's start scripts.
COPY --chown=1000:1000 standalone.owned/confluent/ /etc/confluent/
# Kafka's images have this user, so existing bind mounts belong to it.
USER 1000:1000
WORKDIR /tmp
ENV PATH=/usr/bin:/opt/kafka/bin GLOG_logtostderr=1 WEIR_BOOTSTRAP=127.0.0.1:9292
EXPOSE 8081 9092 9292 9295
HEALTHCHECK --interval=2s --timeout=5s --start-period=60s CMD ["/usr/bin/weir-ready"]
ENTRYPOINT ["/usr/bin/weir-standalone"]
