name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - run: VERSION="$GITHUB_REF_NAME" make dist
      - name: Test the Linux archive
        run: |
          tar -xzf dist/simulate_*_linux_amd64.tar.gz -C "$RUNNER_TEMP" --strip-components=1
          "$RUNNER_TEMP/simulate" check scenarios/*.toml
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--verify-tag --generate-notes)
          [[ $GITHUB_REF_NAME != *-* ]] || flags+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" dist/simulate_* dist/checksums.txt
