# SPDX-License-Identifier: Apache-2.0
# The metadata quorum service. Mount its data folder, owned by 10001, and name it with --data.
FROM scratch
LABEL org.opencontainers.image.title="Weir controller" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY controller.root/ /
# An empty volume that is mounted at /var/lib/weir takes its owner from there.
COPY --chown=10001:10001 volume/ /var/lib/
USER 10001:10001
ENV PATH=/usr/bin GLOG_logtostderr=1
EXPOSE 9190 9194
ENTRYPOINT ["/usr/bin/weir-controller"]
