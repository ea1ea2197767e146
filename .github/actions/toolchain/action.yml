name: toolchain
description: Puts GCC, CMake and Node.js on PATH. GCC is compiled only when the cache lacks it.
runs:
  using: composite
  steps:
    - uses: actions/cache/restore@v4
      id: cache
      with:
        path: /toolchain
        key: toolchain-${{ runner.arch }}-${{ hashFiles('scripts/install-toolchain') }}
    - shell: bash
      run: |
        scripts/install-toolchain /toolchain
        echo /toolchain/bin >>"$GITHUB_PATH"
    # Saved at once, because a job that fails later would not save it.
    - uses: actions/cache/save@v4
      if: steps.cache.outputs.cache-hit != 'true'
      with:
        path: /toolchain
        key: ${{ steps.cache.outputs.cache-primary-key }}
