# shellcheck shell=bash
# Sourced by the other scripts: messages, help, and building with a preset. Not run by itself.
# All messages go to stderr: stdout is for what a caller may want to read.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

step() { printf '== [%3dm%02ds] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*" >&2; }

die() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# The comment at the top of the script is its help.
print_help() { awk 'NR > 1 { if (!/^#/) exit; sub(/^# ?/, ""); print }' "$0"; }

wrong_usage() {
  printf 'error: %s\nhint: %s --help\n' "$*" "$0" >&2
  exit 2
}

unsupported_system() {
  die "LynxDB builds on Debian 12 or 13, and $1.
hint: build it with the Dockerfile: docker build -t lynxdb . (see docs/guide/docker.md)"
}

# Call this first: macOS has bash 3, which can read this file but not the other scripts.
require_linux() { [ "$(uname -s)" = Linux ] || unsupported_system "this is $(uname -s)"; }

require_apt() { type -P apt-get >/dev/null || unsupported_system "this system has no apt"; }

can_be_root() { [ "$(id -u)" = 0 ] || command -v sudo >/dev/null; }

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# cgroup_folders CONTROLLER PREFIX: this process's cgroup (v1 or v2) and its ancestors, whose limits all apply.
cgroup_folders() {
  local controllers path mount
  [ -r "$2/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) mount=$2/sys/fs/cgroup ;;
      *,$1,*) mount=$2/sys/fs/cgroup/$1 ;;
      *) continue ;;
    esac
    while [[ $path == /?* ]]; do
      echo "$mount$path"
      path=${path%/*}
    done
    echo "$mount"
  done <"$2/proc/self/cgroup"
}

# job_limits PREFIX: how many jobs each limit on CPU or memory allows, one number a line.
job_limits() {
  local folder
  nproc
  awk '/^MemAvailable/ { print int($2 / 2^20) }' "$1/proc/meminfo"
  cgroup_folders memory "$1" | while read -r folder; do
    cat "$folder"/memory.{max,high,limit_in_bytes} 2>/dev/null || true
  done | awk '/^[0-9]+$/ && $1 < 2^50 { print int($1 / 2^30) }'
  cgroup_folders cpu "$1" | while read -r folder; do
    cat "$folder"/cpu.{max,cfs_quota_us,cfs_period_us} 2>/dev/null | paste -s || true
  done | awk '$1 ~ /^[0-9]+$/ { print int(($1 + $2 - 1) / $2) }'
}

# One compiler for each core and each GB of memory, within the container's limits.
default_jobs() { job_limits '' | smallest_limit; }
smallest_limit() { sort -n | awk 'NR == 1 { print ($1 > 1 ? $1 : 1) }'; }

# A terminal sees every step of ninja, a log every tenth; both see all that compilers say.
show_progress() {
  if [ -t 2 ]; then
    cat >&2
  else
    sed -u -E '/^\[[0-9]+\//{/^\[[0-9]*0\/|^\[([0-9]+)\/\1 /!d}' >&2
  fi
}

# Without these sources the release build links two of this system's shared libraries. After a
# failure, the next attempt is a day later.
fetch_library_sources() {
  local refused=$root/build/debian/refused
  if [ -z "$(find "$refused" -mtime -1 2>/dev/null)" ] && ! "$root/scripts/fetch-deps" source; then
    step "without these sources the binary runs only on this release of Debian"
    mkdir -p "$root/build/debian"
    touch "$refused"
  fi
}

# build_preset PRESET JOBS CMAKE_OPTIONS [TARGET...]   CMAKE_OPTIONS may be empty.
build_preset() {
  local preset=$1 jobs=$2 options=$3
  shift 3
  local log
  log=$(mktemp)
  # shellcheck disable=SC2086  # Options are words.
  if ! (cd "$root" && cmake --preset "$preset" $options) >"$log" 2>&1; then
    cat "$log" >&2
    rm -f "$log"
    return 1
  fi
  rm -f "$log"
  run_ninja "$preset" "$jobs" "$@"
}

# run_ninja PRESET JOBS [TARGET...]
run_ninja() {
  local preset=$1 jobs=$2
  shift 2
  # Large pages for the compilers' memory: a sixth less time where page faults are dear.
  GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864 \
    NINJA_STATUS='[%f/%t %es] ' ninja -C "$root/build/$preset" -j "$jobs" "$@" 2>&1 | show_progress
}
