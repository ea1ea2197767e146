# Runs the jobs of scripts/test side by side. For a tag it also runs the job `extended`, and then builds the packages.
name: CI

on:
  push:
    branches: [main]
    tags: ["*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: |
          jobs=$(scripts/test-jobs list | jq -Rnc '[inputs | split(" ")[0] | select(. != "extended" or env.GITHUB_REF_TYPE == "tag")]')
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"
        shell: bash

  test:
    name: ${{ matrix.job }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.job == 'extended' && 240 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    container:
      image: debian:12
      # Tests create network namespaces and mount small disks.
      options: --privileged --init
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/lynxdb
          key: ${{ matrix.job }}-${{ github.sha }}
          restore-keys: ${{ matrix.job }}-
      # .ci/run installs the Kubernetes tools with it, for the shard that needs them.
      - uses: mamba-org/setup-micromamba@v2
        if: startsWith(matrix.job, 'long-')
        with:
          init-shell: none
      - run: .ci/run --job "$JOB"
        env:
          JOB: ${{ matrix.job }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: results-${{ matrix.job }}
          path: |
            build/test-results
            build/fuzz/found

  package:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      matrix:
        architecture: [amd64, arm64]
    container: debian:12
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - run: scripts/package --arch "$ARCHITECTURE"
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
      - uses: actions/upload-artifact@v4
        with:
          name: lynxdb-${{ matrix.architecture }}
          path: build/package
          if-no-files-found: error
