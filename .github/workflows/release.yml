# SPDX-License-Identifier: Apache-2.0
# Publishes the packages, tarballs and images for a tag such as v0.2.0.
#
# Set the repository's variable REGISTRY to the host name of GitHub's container registry. The images
# are pushed as REGISTRY/OWNER/NAME:0.2.0.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

concurrency: release-${{ github.ref }}

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Fail before the long build
        env:
          REGISTRY: ${{ vars.REGISTRY }}
        run: |
          if [ -z "$REGISTRY" ]; then
            echo "::error::Set the repository's variable REGISTRY to the host name of GitHub's container registry"
            exit 1
          fi
          if ! grep -qF "\"${GITHUB_REF_NAME#v}\"" common/telemetry/build_version.cc; then
            echo "::error::The tag $GITHUB_REF_NAME is not the version in common/telemetry/build_version.cc"
            exit 1
          fi

  build:
    needs: check
    strategy:
      matrix:
        debian: [12, 13]
        architecture: [amd64, arm64]
    runs-on: ${{ matrix.architecture == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    container: debian:${{ matrix.debian }}
    timeout-minutes: 240
    permissions:
      contents: read
    steps:
      # Without git, the checkout has no commit to name in the version.
      - name: Install the tools
        run: |
          apt-get update
          apt-get upgrade --yes
          apt-get install --yes --no-install-recommends busybox ca-certificates debhelper git netcat-openbsd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build the packages and the tarball
        run: |
          deploy/packages/build.sh --out dist
          mv dist/debug/*.deb dist
          rm -r dist/debug dist/SHA256SUMS
      - name: Keep only the tarball of Debian 13
        if: matrix.debian == 12
        run: rm dist/*.tar.gz dist/*.md
      - uses: actions/upload-artifact@v4
        with:
          name: files-${{ matrix.architecture }}-${{ matrix.debian }}
          path: dist
          if-no-files-found: error
      # An artifact loses links and permissions, unless they are in an archive.
      - name: Stage the images
        if: matrix.debian == 13
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
        run: |
          deploy/docker/build.sh --stage "staged/$ARCHITECTURE"
          tar -cf "staged-$ARCHITECTURE.tar" staged
      - uses: actions/upload-artifact@v4
        if: matrix.debian == 13
        with:
          name: staged-${{ matrix.architecture }}
          path: staged-*.tar
          if-no-files-found: error

  try:
    needs: build
    strategy:
      matrix:
        architecture: [amd64, arm64]
    runs-on: ${{ matrix.architecture == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: files-${{ matrix.architecture }}-13
          path: dist
      - name: Follow the manual on other distributions
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends python3-markdown-it
          tests/install/section.py docs/operations/install.md "The tarball" "Try it" >dist/try
          for image in ubuntu:22.04 almalinux:9 amazonlinux:2023 alpine:3; do
            docker run --rm --init --volume "$PWD/dist:/srv" --workdir /srv "$image" sh -ec '
              command -v tar || dnf install --assumeyes tar gzip
              exec sh -e try'
          done

  images:
    needs: try
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: staged-*
          merge-multiple: true
      - name: Push one tag for both architectures
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          TOKEN: ${{ github.token }}
        run: |
          for archive in staged-*.tar; do tar -xpf "$archive"; done
          buildah login --username "$GITHUB_ACTOR" --password-stdin "$REGISTRY" <<<"$TOKEN"
          deploy/docker/push.sh "$REGISTRY/${GITHUB_REPOSITORY_OWNER,,}" "${GITHUB_REF_NAME#v}" staged/{amd64,arm64}

  release:
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: files-*
          merge-multiple: true
      - name: Publish the files
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum weir* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Weir ${GITHUB_REF_NAME#v}" --generate-notes weir* SHA256SUMS
