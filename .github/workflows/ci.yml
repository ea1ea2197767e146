# Runs the jobs of scripts/test side by side, and `seeds` every night. For a tag it also runs `extended`, and then
# publishes the archives, packages and image. CONTRIBUTING.md lists the settings that publishing needs.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v4
      - name: Check that the tag can be published
        if: github.ref_type == 'tag'
        run: |
          if ! grep -qF "project(lynxdb VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt; then
            echo "::error::the tag $GITHUB_REF_NAME does not match the version in CMakeLists.txt"
            exit 1
          fi
          if [[ $IMAGE != */*/* || $IMAGE != "${IMAGE,,}" ]]; then
            echo "::error::set the repository variable IMAGE to REGISTRY/OWNER/NAME, in lower case"
            exit 1
          fi
        env:
          IMAGE: ${{ vars.IMAGE }}
      - id: list
        run: |
          case $GITHUB_EVENT_NAME/$GITHUB_REF_TYPE in
            schedule/*) filter=(-e seeds) ;;
            */tag) filter=(-v -e seeds) ;;
            *) filter=(-v -e seeds -e extended) ;;
          esac
          jobs=$(scripts/test-jobs list | cut -d' ' -f1 | grep -x "${filter[@]}" | jq -Rnc '[inputs]')
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.job }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.job == 'extended' && 360 || 150 }}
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
          # The upgrade tests build earlier releases from the history, and lint compares with the last one.
          fetch-depth: 0
      - uses: ./.github/actions/toolchain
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
    runs-on: ${{ matrix.architecture == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 150
    strategy:
      matrix:
        architecture: [amd64, arm64]
    container: debian:12
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - uses: ./.github/actions/toolchain
      - run: scripts/package --arch "$ARCHITECTURE"
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
      - uses: actions/upload-artifact@v4
        with:
          name: lynxdb-${{ matrix.architecture }}
          path: build/package
          if-no-files-found: error

  # The Dockerfile takes its libraries from the system that builds it, so each architecture has its own runner.
  image:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ${{ matrix.architecture == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 150
    strategy:
      matrix:
        architecture: [amd64, arm64]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: |
          docker build -t "lynxdb:$ARCHITECTURE" .
          docker run --rm "lynxdb:$ARCHITECTURE" version
          docker save -o "$ARCHITECTURE.tar" "lynxdb:$ARCHITECTURE"
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
      - uses: actions/upload-artifact@v4
        with:
          name: image-${{ matrix.architecture }}
          path: ${{ matrix.architecture }}.tar
          if-no-files-found: error

  # The only job that may write. It starts when everything is built, and runs none of the repository's code.
  publish:
    needs: [package, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      IMAGE: ${{ vars.IMAGE }}
    steps:
      - uses: actions/download-artifact@v4
      - name: Push the image
        run: |
          tag=$IMAGE:${GITHUB_REF_NAME#v}
          docker login "${IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for architecture in amd64 arm64; do
            docker load -i "image-$architecture/$architecture.tar"
            docker tag "lynxdb:$architecture" "$tag-$architecture"
            docker push "$tag-$architecture"
          done
          docker buildx imagetools create --tag "$tag" "$tag-amd64" "$tag-arm64"
      - name: Create the release
        run: |
          version=${GITHUB_REF_NAME#v}
          changelog=$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md
          gh release create "$GITHUB_REF_NAME" lynxdb-*/* --verify-tag --title "LynxDB $version" \
            --notes "Read the [changelog]($changelog) before you upgrade. The image is \`$IMAGE:$version\`."
