# SPDX-License-Identifier: Apache-2.0
# The `weir` command: docker run --rm -i localhost/weir:dev topic list ...
FROM scratch
LABEL org.opencontainers.image.title="Weir command" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY weir.root/ /
USER 10001:10001
ENV PATH=/usr/bin GLOG_logtostderr=1
ENTRYPOINT ["/usr/bin/weir"]
