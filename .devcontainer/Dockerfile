# SPDX-License-Identifier: Apache-2.0
# Debian 13 with all that builds and tests Weir, for devcontainer.json and for the script `run`.
# Its context is the folder bazel/. Apt's lists stay: they are the input of the quickstart.
FROM debian:13

COPY debian-packages.txt ensure-packages.sh system.sh /tmp/weir/bazel/
RUN bash /tmp/weir/bazel/ensure-packages.sh --servers \
    && apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends socat sudo \
    && apt-get clean \
    && rm -r /tmp/weir

# Anyone may use sudo, because `run` adds the user who owns the clone.
RUN useradd --create-home --shell /bin/bash weir \
    && install -d -m 1777 /var/cache/weir-build \
    && echo 'ALL ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/weir

# A volume keeps this folder, and with it Bazel's results.
ENV LANG=C.UTF-8 XDG_CACHE_HOME=/var/cache/weir-build
RUN echo 'startup --output_user_root=/var/cache/weir-build/bazel' >/etc/bazel.bazelrc
