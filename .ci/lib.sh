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
	[[ ! -d $shared/live ]] || export LIVE_DIR=${LIVE_DIR:-$shared/live:$shared/live-clients}
}
