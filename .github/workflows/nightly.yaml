name: Nightly

on:
  schedule:
    - cron: '12 4 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # A failure prints the command that repeats it.
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: [long, search]
    env:
      SEARCH_TIME: 2h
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
      - uses: actions/upload-artifact@v4
        if: failure() && matrix.part == 'search'
        with:
          name: failing-seeds
          path: test/kit/search/failing-seeds.json
