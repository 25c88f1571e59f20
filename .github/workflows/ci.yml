name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      # The SQL tests compare with PostgreSQL 15, which this release of Debian has.
      image: debian:12
      # Some tests give each node its own network namespace and file system.
      options: --privileged --init --volume /dev:/dev
    env:
      LANG: C.UTF-8
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates curl git procps
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the public API is compared with earlier releases
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          include-hidden-files: true
          path: |
            .capstan/check
            */*/target/*-reports
