# Shared by the steps in .ci/steps. Sourcing it changes to the repository root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The last release: the baseline for API compatibility and for lint.
release=d3d2dbe
# Optional recordings and release files, kept beside the repository.
shared=$PWD/../shared
# Pinned tools are installed here once.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/simulate-ci
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# skip REASON ends a step that cannot run on this machine.
skip() {
	echo "$*"
	exit 77
}

need() {
	for program; do
		command -v "$program" >/dev/null || skip "$program is not installed"
	done
}

need_release() {
	git cat-file -e "$release^{commit}" 2>/dev/null || skip "commit $release is not in this clone"
}

# go_tool PACKAGE VERSION installs a Go program and puts it on PATH.
go_tool() {
	local bin=$tools/${1##*/}-$2/bin
	[[ -x $bin/${1##*/} ]] || GOBIN=$bin timeout 900 go install "$1@$2" || skip "$1 could not be installed"
	PATH=$bin:$PATH
}
