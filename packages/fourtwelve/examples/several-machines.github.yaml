# Runs a sweep, or a range of fuzz seeds, on four runners, and prints the joined result in the job `merge`.
# Copy it to .github/workflows/.
# It needs fourtwelve-*.tgz in your repository, from: npm install && npm pack

name: Several machines
on:
  workflow_dispatch:
    inputs:
      command:
        description: 'What to run, or: fuzz --seeds 1..20000'
        default: sweep --over lag=10ms..5s --over standbys=1,3,5
        required: true

permissions:
  contents: read

jobs:
  part:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm install --global ./fourtwelve-*.tgz
      - run: |
          # shellcheck disable=SC2086 # COMMAND has several words.
          npx fourtwelve $COMMAND --shard ${{ matrix.part }}/${{ strategy.job-total }} --save parts/${{ matrix.part }}.json
        env:
          COMMAND: ${{ inputs.command }}
      # Also after a violation, which fails the step before.
      - uses: actions/upload-artifact@v5
        if: ${{ !cancelled() }}
        with:
          name: part-${{ matrix.part }}
          path: parts
          overwrite: true

  merge:
    needs: part
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm install --global ./fourtwelve-*.tgz
      - uses: actions/download-artifact@v5
        with:
          path: parts
          merge-multiple: true
      - run: npx fourtwelve merge parts/*.json
      # The scenario that violates an invariant.
      - uses: actions/upload-artifact@v5
        if: failure()
        with:
          name: failures
          path: failures
          if-no-files-found: ignore
