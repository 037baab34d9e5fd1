# Shared by the steps in .ci/steps. Sourcing it changes to the repository root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The releases that a build must stay compatible with, oldest first. The Makefile reads this line.
releases=(d3d2dbe bffe389)
# Files that existed at this commit are exempt from lint.
lint_baseline=d3d2dbe
# Recordings and release files, kept beside the repository.
shared=$PWD/../shared
# Pinned tools are installed here once.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/simulate-ci
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# With -trimpath, all steps and all copies of the source share compiled packages.
# The vet step runs every analyzer, so "go test" need not repeat some of them for each kind of build.
GOFLAGS=${GOFLAGS:-$(go env GOFLAGS 2>/dev/null || true)}
[[ $GOFLAGS == *-trimpath* ]] || GOFLAGS+=" -trimpath -vet=off"
export GOFLAGS
# Releases and the image are built without cgo, so they can reuse the packages of the tests.
export CGO_ENABLED=0

# collect_less makes the garbage collector run less often, which saves CPU time in simulations and in the compiler.
# Steps that measure a process's memory or speed must not call it.
collect_less() { export GOGC=400 GOMEMLIMIT=2GiB; }

# skip REASON ends a step that cannot run on this machine. For a release gate, .ci/run reports a failure.
skip() {
	echo "$*"
	exit 77
}

need() {
	for program; do
		command -v "$program" >/dev/null || skip "$program is not installed"
	done
}

need_commits() {
	for commit; do
		git cat-file -e "$commit^{commit}" 2>/dev/null || skip "commit $commit is not in this clone; run git fetch --unshallow"
	done
}

# npm_install and pip_install put pinned packages in $scratch, and their programs on PATH.
npm_install() {
	need npm
	timeout 240 npm install --silent --no-save --prefix "$scratch" "$@" || skip "npm could not install $*"
	PATH=$scratch/node_modules/.bin:$PATH
}

pip_install() {
	python3 -m venv "$scratch/python" || skip "Python's venv is not installed"
	PATH=$scratch/python/bin:$PATH
	export PIP_DISABLE_PIP_VERSION_CHECK=1
	timeout 240 pip install --quiet "$@" || skip "pip could not install $*"
}

# goldens PATTERN... fills the array "files" with tracked files. Every pattern must match.
goldens() {
	git ls-files --error-unmatch -- "$@" >"$scratch/files"
	mapfile -t files <"$scratch/files"
}

# use_recordings points tests at the recordings in $shared, unless the environment names others.
use_recordings() {
	[[ ! -d $shared/conformance ]] || export CONFORMANCE_DIR=${CONFORMANCE_DIR:-$shared/conformance}
	[[ ! -d $shared/assignors ]] || export ASSIGNORS_DIR=${ASSIGNORS_DIR:-$shared/assignors}
	[[ ! -d $shared/live ]] || export LIVE_DIR=${LIVE_DIR:-$shared/live:$shared/live-clients:$shared/live-consumer}
}
