# ".ci/run lint" applies this to the files added since the last release.
version: "2"
run:
  tests: true
  relative-path-mode: cfg
  allow-serial-runners: true
linters:
  default: standard
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
