# Everything that a test can need from the machine. A script declares a need with `requires` or `provided` (cli.bash), and a C test
# or a pytest file with a comment line such as "Requires: ptrace x86-64". All tests in tests/real also need `real`.

# need_is_met BUILD_DIR NEED: also sets `remedy`. No probe uses the code under test, so a bug in crashq cannot cause a skip.
need_is_met() {
  case $2 in
  real)
    remedy="support for real brokers: build with 'make REAL=1' (docs/guides/install.md)"
    ! grep -qx REAL=0 "$1/options"
    ;;
  namespaces)
    remedy="user namespaces: allow 'unshare -Ur true' (docs/guides/install.md)"
    unshare --map-current-user --net --pid --ipc --fork --mount-proc true
    ;;
  nftables)
    remedy="ip and nft: install iproute2 and nftables, or run 'sudo tests/setup network'"
    PATH=$PATH:/usr/sbin:/sbin type ip nft
    ;;
  ptrace)
    remedy='ptrace: allow processes to trace their children (docs/guides/install.md)'
    python3 -c 'import ctypes, sys; sys.exit(ctypes.CDLL(None).ptrace(0, 0, 0, 0))' # PTRACE_TRACEME
    ;;
  overlays)
    remedy='overlayfs in a user namespace: use Linux 5.11 or later'
    unshare -Urm sh -c 'mount -t tmpfs none /tmp && cd /tmp && mkdir a b && mount -t overlay -o lowerdir=a:b none a'
    ;;
  confinement)
    remedy='mount_setattr(): use Linux 5.12 or later'
    python3 -c 'import ctypes, sys
ctypes.CDLL(None, use_errno=True).syscall(442, -1, 0, -1, 0, 0)
sys.exit(ctypes.get_errno() != 22)' # EINVAL
    ;;
  x86-64)
    remedy='an x86-64 machine'
    [ "$(uname -m)" = x86_64 ]
    ;;
  terminal)
    remedy="a pseudo-terminal: install util-linux's 'script', and mount /dev/pts"
    script -qec true /dev/null
    ;;
  no-asan)
    remedy="a build without AddressSanitizer, which cannot start under 'ulimit -v': leave out SAN=1"
    ! grep -q __asan_init "$1/crashq"
    ;;
  yq)
    remedy="yq, the wrapper of jq: install the package 'yq' from Debian, conda-forge or PyPI"
    [[ $(yq --help) == *'jq wrapper'* ]]
    ;;
  pytest)
    remedy="pytest and PyYAML: install them, or run 'tests/setup'"
    python3 -c 'from importlib.util import find_spec; assert find_spec("pytest") and find_spec("yaml")'
    ;;
  pandas)
    remedy="pandas: install it, or run 'tests/setup'"
    python3 -c 'from importlib.util import find_spec; assert find_spec("pandas")'
    ;;
  gnuplot | git | xmllint | ps | jsonschema)
    remedy="$2: install it, or run 'sudo tests/setup'"
    command -v "$2"
    ;;
  esac </dev/null >/dev/null 2>&1
}

# needs_are_met BUILD_DIR NEED...: prints a line about the first unmet need, which tests/run counts as a skipped test.
needs_are_met() {
  local need remedy
  for need in "${@:2}"; do
    remedy=
    need_is_met "$1" "$need" || { echo "[  SKIPPED ] needs $remedy"; return 1; }
    [ -n "$remedy" ] || { echo "tests/support/needs.bash does not define the need '$need'"; exit 1; }
  done
}
