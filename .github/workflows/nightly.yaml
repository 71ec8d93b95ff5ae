name: Nightly

on:
  schedule:
    - cron: '12 4 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # In `test:long`, properties draw new seeds by themselves. A failure prints the command that repeats it.
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part:
          - long-protection
          - long-corpus
          - long-clients
          - long-packaging
          - long-busy
          - long-alone
          - long-import
          - long-commands
          - long-waiting
    env:
      DIFFERENTIAL_SEED: ${{ github.run_number }}
      FOURTWELVE_SEED: ${{ github.run_number }}0000
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with:
          node-version: 20
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The tests of the container image need root, and git accepts only a repository of its user.
      - run: sudo chown -R root .
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run ${{ matrix.part }}
