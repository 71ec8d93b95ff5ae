# Runs the tests of a Vault client against a cluster whose standbys lag. Copy it to .github/workflows/.
# It needs fourtwelve-*.tgz in your repository, from: npm install && npm pack

name: Vault client
on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm install --global ./fourtwelve-*.tgz
      # Replace this with what your tests need.
      - run: pip install hvac pytest
      - run: npx fourtwelve exec --lag 1s --require-412 -- pytest
