# What the scripts share; to be sourced. Sets ROOT, CARGO_TARGET_DIR and INTERLOCK.

# With this variable, `cd` may choose another directory, and prints its name.
unset CDPATH
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# The last release's program, in the directory INTERLOCK_RELEASED.
# shellcheck disable=SC2034 # The scripts that source this file read it.
RELEASED_PROGRAM=interlock-bec0c64f

# The scripts, cargo and the tests change directory, so relative paths in the environment are resolved once, here.
resolve_paths() {
    local name value
    for name in CARGO_TARGET_DIR CARGO_HOME XDG_CACHE_HOME TMPDIR LIBCLANG_PATH ROCKSDB_LIB_DIR INTERLOCK_RELEASED; do
        value=${!name:-}
        case $value in '' | /*) ;; *) export "$name=$PWD/$value" ;; esac
    done
    # A program without a slash is found in PATH. It may have arguments.
    for name in CC CXX AR INTERLOCK INTERLOCK_PROGRAM; do
        value=${!name:-}
        [ -f "$value" ] || value=${value%% *}
        case $value in /*) ;; */*) export "$name=$PWD/${!name}" ;; esac
    done
}
resolve_paths

# Dependencies take minutes to build: one directory outside the checkout serves every clone.
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/interlock/target}
# The program that scripts run: the development build, unless the environment names another.
[ -n "${INTERLOCK:-}" ] || export INTERLOCK=$CARGO_TARGET_DIR/debug/interlock INTERLOCK_DEFAULT=$CARGO_TARGET_DIR/debug/interlock
profile=dev portable=no BUILD_DIR=$CARGO_TARGET_DIR/debug

say() { printf '%s\n' "$*" >&2; }
die() { say "$(basename "$0"): $*"; exit 1; }
# macOS runs only scripts/demo and scripts/cargo. What they call here must work with bash 3.2 and without GNU tools.
is_macos() { [ "$(uname -s)" = Darwin ]; }

# note_skip TEST REASON: reports a test that cannot run here. scripts/test lists these at its end.
note_skip() {
    say "SKIPPED: $1: $2"
    [ -z "${INTERLOCK_SKIPPED:-}" ] || echo "$1: $2" >>"$INTERLOCK_SKIPPED"
}

# run_tool TOOL ARGUMENT...: runs the value of CC, CXX or AR as cargo's build scripts do. It is either a file, whose path
# may have spaces, or a command with arguments, as in CXX='ccache g++'.
run_tool() { if [ -f "$1" ]; then "$@"; else $1 "${@:2}"; fi; }

# need_tools [COMMAND]...: makes sure that everything is there that a build needs, and these commands: installs it where
# it can, else says what is missing.
need_tools() {
    need_compilers "$@"
    # RocksDB's bindings are generated with libclang. On macOS, it comes with the compilers.
    if is_macos; then
        xcode-select --print-path >/dev/null 2>&1 || die "missing: Apple's command line tools. Run: xcode-select --install"
    elif ! has_libclang; then
        [ -z "${LIBCLANG_PATH:-}" ] || die "there is no libclang at LIBCLANG_PATH=$LIBCLANG_PATH"
        install_missing libclang-dev
    fi
    # RocksDB's own minimum. An older compiler would fail only after minutes.
    run_tool "${CXX:-c++}" -std=c++20 -fsyntax-only -x c++ - 2>/dev/null <<'END' && return
#include <version>
#if defined(__clang__) ? __clang_major__ < 10 : __GNUC__ < 11
#error
#endif
END
    die "RocksDB needs GCC 11 or Clang 10, or newer, but ${CXX:-c++} is: $(run_tool "${CXX:-c++}" --version 2>&1 | head -n 1)
Install a newer compiler and set CC and CXX to it, or run scripts/package, which downloads its own."
}

# Debian's own libraries. A compiler from elsewhere may have put its libgcc_s and libstdc++ before them.
# shellcheck disable=SC2034 # The packaging scripts read it.
DEBIAN_LIBRARIES=/lib/$HOSTTYPE-linux-gnu

# The oldest version of Rust that builds the workspace.
oldest_rust() { sed -n 's/^rust-version = "\(.*\)"/\1/p' "$ROOT/Cargo.toml"; }

# Makes sure that cargo is there, and new enough. An old one would only say that it cannot read Cargo.toml.
need_cargo() {
    local oldest advice found
    oldest=$(oldest_rust)
    advice="install Rust $oldest or newer (https://rustup.rs)"
    command -v cargo >/dev/null || die "cargo is missing: $advice"
    found=$(cargo --version) || die "cargo does not run: $advice"
    if [[ $found =~ ^cargo\ 1\.([0-9]+) ]] && ((BASH_REMATCH[1] < ${oldest#1.})); then
        die "$found is too old: $advice"
    fi
}

# need_compilers [COMMAND]...: makes sure that the compilers for Rust, C and C++ are there, and these commands.
need_compilers() {
    need_cargo
    local name tool pairs=()
    for name in CC CXX AR; do
        tool=${!name:-}
        [ -z "$tool" ] || [ -f "$tool" ] || command -v "${tool%% *}" >/dev/null || die "there is no program at $name=$tool"
    done
    for tool; do pairs+=("$tool=$tool"); done
    [ -n "${CC:-}" ] || pairs+=('cc=gcc')
    [ -n "${CXX:-}" ] || pairs+=('c++=g++')
    [ -n "${AR:-}" ] || pairs+=('ar=binutils')
    [ ${#pairs[@]} = 0 ] || need_packages "${pairs[@]}"
}

# Whether libclang is in one of the places where the crate clang-sys looks for it.
has_libclang() {
    local places place name
    if [ -n "${LIBCLANG_PATH:-}" ]; then
        [ ! -f "$LIBCLANG_PATH" ] || return 0
        places=$LIBCLANG_PATH
    else
        places="/usr/lib*:/usr/lib*/*:/usr/lib*/*/*:/usr/local/lib*:/usr/local/lib*/*:/usr/local/lib*/*/*:/usr/local/llvm*/lib*"
        places+=:${LD_LIBRARY_PATH:-}:${LIBRARY_PATH:-}
        if place=$("${LLVM_CONFIG_PATH:-llvm-config}" --prefix 2>/dev/null); then places+=":$place/lib*"; fi
    fi
    while IFS= read -r -d : place; do
        for name in 'libclang.so*' 'libclang-[0-9]*.so*'; do
            if [ -n "$place" ] && compgen -G "$place/$name" >/dev/null; then return 0; fi
        done
    done <<<"$places:"
    return 1
}

# need_packages COMMAND=PACKAGE...: makes sure that these commands are there, each from a package of Debian.
need_packages() {
    local missing=() pair
    for pair in "$@"; do command -v "${pair%%=*}" >/dev/null || missing+=("${pair#*=}"); done
    [ ${#missing[@]} = 0 ] || install_missing "${missing[@]}"
}

# install_missing [PACKAGE]...: installs these packages of Debian, or says that they are missing. Servers among them are
# not started, neither now nor at the next boot.
install_missing() {
    [ $# -gt 0 ] || return 0
    command -v apt-get >/dev/null && [ "$(id -u)" = 0 ] || die_missing "$@"
    say "installing $*"
    apt_install "$@" >&2 || die "cannot install $*: install them by hand"
}

apt_install() (
    # Scripts that run side by side take turns.
    exec 9</var/lib/apt
    flock 9
    # Debian starts servers unless this program forbids it. It forbids nothing to others, in case a kill leaves it behind.
    export INTERLOCK_INSTALLING=1
    local policy=/usr/sbin/policy-rc.d updated=/var/lib/apt/lists/partial/.interlock-updated
    if [ ! -e $policy ]; then
        trap 'rm -f /usr/sbin/policy-rc.d' EXIT
        printf '#!/bin/sh\n[ -z "$INTERLOCK_INSTALLING" ] || exit 101\n' >$policy
        chmod 755 $policy
    fi
    # Debian also enables a new server for the next boot, with a link in this directory.
    local enabled=/etc/systemd/system/multi-user.target.wants package new_links=()
    for package; do [ -L "$enabled/$package.service" ] || new_links+=("$enabled/$package.service"); done
    # Package lists that have worked within the last hour are not downloaded again.
    local is_updated=no
    [ -n "$(find $updated -mmin -60 2>/dev/null)" ] || { apt-get update -qq && is_updated=yes; }
    if DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" 9<&-; then
        rm -f "${new_links[@]}"
        [ $is_updated = no ] || touch $updated
    else
        rm -f $updated
        return 1
    fi
)

# die_missing PACKAGE...: says how to install these packages of Debian, under their names on this system.
die_missing() {
    local manager package names=()
    for manager in apt-get dnf yum ''; do ! command -v "$manager" >/dev/null || break; done
    [[ $manager = dnf || $manager = yum ]] || die "missing: $*. On Debian: sudo apt-get install $*"
    for package in "$@"; do
        case $package in
            g++) names+=(gcc-c++) ;;
            libclang-dev) names+=(clang-devel) ;;
            libssl-dev) names+=(openssl-devel) ;;
            zlib1g-dev) names+=(zlib-devel) ;;
            pkg-config) names+=(pkgconfig) ;;
            shellcheck) names+=(ShellCheck) ;;
            postgresql) names+=(postgresql-server) ;;
            mariadb-server-core) names+=(mariadb-server) ;;
            mariadb-client-core) names+=(mariadb) ;;
            fonts-noto-cjk) names+=(google-noto-sans-cjk-ttc-fonts) ;;
            *) names+=("$package") ;;
        esac
    done
    die "missing: ${names[*]}. Run: sudo $manager install ${names[*]}"
}

# conda_install DIRECTORY PACKAGE...: installs these packages of conda-forge into a new directory. Needs micromamba.
conda_install() {
    say "installing from conda-forge: ${*:2}"
    rm -rf "$1"
    micromamba create --quiet --yes --override-channels --channel conda-forge --prefix "$@" >&2
}

# The programs of the newest PostgreSQL, which Debian keeps out of PATH.
postgres_bin() { compgen -G '/usr/lib/postgresql/*/bin' | sort -V | tail -n 1; }

# Makes sure that nginx is there. Debian puts it outside an ordinary user's PATH.
need_nginx() {
    PATH=$PATH:/usr/sbin
    need_packages nginx=nginx
}

# Makes sure that PostgreSQL and HAProxy are there.
need_cluster_servers() {
    local missing=()
    PATH=$PATH:/usr/sbin
    [ -x "$(postgres_bin)/postgres" ] || missing+=(postgresql)
    command -v haproxy >/dev/null || missing+=(haproxy)
    install_missing "${missing[@]}"
}

# Installs cargo-deny beside what is built, where it is missing: conda-forge's, or else from source, in about a minute.
need_deny() {
    local tools=$CARGO_TARGET_DIR/tools version=0.19.0
    export PATH=$PATH:$tools/deny/bin
    cargo deny --version >/dev/null 2>&1 && return
    command -v micromamba >/dev/null && conda_install "$tools/deny" cargo-deny=$version && return
    say "installing cargo-deny $version"
    CARGO_TARGET_DIR=$tools/build CARGO_PROFILE_DEV_DEBUG=false cargo install cargo-deny --debug --locked --quiet \
        --version $version --root "$tools/deny" >&2 || return
    rm -rf "$tools/build"
}

# Installs conda-forge's actionlint beside what is built, where it is missing.
need_actionlint() {
    local prefix=$CARGO_TARGET_DIR/tools/actionlint
    export PATH=$PATH:$prefix/bin
    command -v actionlint >/dev/null && return
    command -v micromamba >/dev/null && conda_install "$prefix" --no-deps actionlint=1.7.12
}

# unpack_package PACKAGE: unpacks a package of Debian into tools/PACKAGE beside what is built, without running its scripts.
unpack_package() {
    local tools=$CARGO_TARGET_DIR/tools dir
    command -v apt-get >/dev/null && command -v dpkg >/dev/null || return
    say "getting $1"
    mkdir -p "$tools"
    dir=$(mktemp -d "$tools/$1.XXXXXX")
    # A new machine has no list of packages yet, and only root gets one.
    (
        cd "$dir"
        download=(apt-get download -qq -o APT::Sandbox::User=root "$1")
        "${download[@]}" || { flock /var/lib/apt apt-get update -qq && "${download[@]}"; }
        dpkg -x "$1"_*.deb "$1" && mv "$1" "$tools/"
    ) >/dev/null || true
    rm -rf "$dir"
    [ -d "$tools/$1" ]
}

# Unpacks promtool where it is missing. Installing the package would start a server.
need_promtool() {
    export PATH=$PATH:$CARGO_TARGET_DIR/tools/prometheus/usr/bin
    command -v promtool >/dev/null || unpack_package prometheus
}

# Selects the optimised build, for packages and measurements. With INTERLOCK_PORTABLE=1 that is the portable one,
# which runs on old systems. It has its own target directory, so neither build invalidates the other.
use_release() {
    profile=release portable=no BUILD_DIR=$CARGO_TARGET_DIR/release
    [ "${INTERLOCK_PORTABLE:-}" != 1 ] || portable=yes BUILD_DIR=$CARGO_TARGET_DIR/portable/release
    INTERLOCK=$BUILD_DIR/interlock
}

# Makes sure that INTERLOCK names a program, by a path that is valid in any directory.
need_program() {
    [ -x "$INTERLOCK" ] || die "there is no program at $INTERLOCK: run scripts/demo, or set INTERLOCK"
    INTERLOCK=$(realpath "$INTERLOCK")
}

# The variable in which cargo looks for this machine's linker.
linker_variable() { rustc -vV | sed -n 's/^host: \(.*\)/CARGO_TARGET_\1_LINKER/p' | tr a-z- A-Z_; }

# Has cargo compile and link with scripts/build/toolchain, and drops the caller's flags, which may be for this processor only.
use_portable_toolchain() {
    local toolchain
    toolchain=$("$ROOT/scripts/build/toolchain") || exit 1
    local tool=$toolchain/bin/$HOSTTYPE-conda-linux-gnu
    export CC=$tool-gcc CXX=$tool-g++ AR=$tool-ar "$(linker_variable)=$tool-g++"
    export CARGO_ENCODED_RUSTFLAGS=-Lnative=$toolchain/static
    unset CFLAGS CXXFLAGS ROCKSDB_LIB_DIR
}

# Has cargo link with the compiler that CXX or CC names. It would take `cc`, whose libstdc++ may be too old.
use_linker() {
    local compiler=${CXX:-${CC:-}} variable
    # The last word of `ccache g++`.
    [ -f "$compiler" ] || compiler=${compiler##* }
    command -v -- "$compiler" >/dev/null || return 0
    variable=$(linker_variable)
    export "$variable=${!variable:-$compiler}"
}

# Starts to compile RocksDB in the background where it is missing, and has cargo use it: by the wrapper, only the crate
# that contains the library waits for it. Leaves other platforms to cargo, and a library that the environment names alone.
use_rocksdb() {
    [ -z "${ROCKSDB_LIB_DIR:-}" ] && [ "$(uname -sm)" = 'Linux x86_64' ] || return 0
    export INTERLOCK_PROFILE=$profile
    # Its first words are where the library will be. Ctrl-C ends it too.
    read -r ROCKSDB_LIB_DIR < <(trap - INT && exec "$ROOT/scripts/build/rocksdb") || exit 1
    export ROCKSDB_LIB_DIR ROCKSDB_STATIC=1 CARGO_BUILD_RUSTC_WRAPPER=$ROOT/scripts/build/rustc
    # Cargo waits from the start if the user has a wrapper of their own, which replaces ours, or has limited the jobs.
    [ -z "${RUSTC_WRAPPER:-}${CARGO_BUILD_JOBS:-}" ] || "$ROOT/scripts/build/rocksdb" >/dev/null || exit 1
}

# use_jobs_option ARGUMENT...: if these arguments of cargo limit its jobs, that limit applies to RocksDB too.
use_jobs_option() {
    while [ $# -gt 0 ]; do
        case $1 in
            --) break ;;
            -j | --jobs) export CARGO_BUILD_JOBS=${2:-} ;;
            -j=* | --jobs=*) export CARGO_BUILD_JOBS=${1#*=} ;;
            -j*) export CARGO_BUILD_JOBS=${1#-j} ;;
        esac
        shift
    done
}

# Removes our own crates from what was built for another checkout or with another RocksDB. Cargo takes packages
# at the same place below two checkouts for the same ones, and would run the tests of the other checkout.
own_target() (
    local built_for="$ROOT ${ROCKSDB_LIB_DIR:-}" marker=$CARGO_TARGET_DIR/checkout-$profile
    mkdir -p "$CARGO_TARGET_DIR"
    # Of two scripts that run side by side, only the first may clean.
    exec 9>"$marker.lock"
    is_macos || flock 9
    if [ -d "$BUILD_DIR" ] && [ "$(cat "$marker" 2>/dev/null)" != "$built_for" ]; then
        say "built last for another checkout: our own crates are built again"
        (cd "$ROOT" && cargo clean --profile $profile --locked --quiet -p librocksdb-sys \
            $(sed -n 's/^name = "\(interlock-.*\)"/-p \1/p' crates/*/Cargo.toml tests/{bench,fuzzing,test-support,torture}/Cargo.toml)) >&2
        # With its markers left, scripts/build/rustc would take this for a rebuild, and choose the slower incremental mode.
        rm -f "$BUILD_DIR"/incremental/compiled-*
    fi
    printf '%s\n' "$built_for" >"$marker"
)

# run_cargo ARGUMENT...: runs cargo with the RocksDB of the selected profile. The subshell keeps that choice from
# leaking into a later build of the other profile.
run_cargo() (
    CARGO_TARGET_DIR=${BUILD_DIR%/*}
    [ $portable = no ] || use_portable_toolchain
    need_tools
    use_linker
    use_jobs_option "$@"
    use_rocksdb
    own_target
    if [ $profile = dev ]; then
        # LZ4 and librdkafka ignore cargo's profile. Tests need some optimisation of C code, but none of librdkafka.
        export CFLAGS="-O1 ${CFLAGS:-}" GNUMAKEFLAGS='--eval=%.o:CFLAGS+=-O0 --eval=%.o:CFLAGS+=-g0'
    fi
    cargo "$@"
)

# cargo_test OPTION...: runs Rust tests. Most wait for nodes and timers, so more of them run at once than there are cores.
cargo_test() {
    local -x RUST_TEST_THREADS=${RUST_TEST_THREADS:-$(($(nproc) + 4))}
    if [ -z "${INTERLOCK_FAILURES:-}" ]; then
        run_cargo test --locked --no-fail-fast "$@"
    else
        run_cargo test --locked --no-fail-fast "$@" | note_failures
    fi
}

# Copies the output of Rust tests, and appends the name of each failed test and the start of its panics to INTERLOCK_FAILURES.
note_failures() {
    local line left=0
    while IFS= read -r line || [ -n "$line" ]; do
        printf '%s\n' "$line"
        case $line in
            '---- '*' stdout ----') left=1 ;;
            'thread '*' panicked at '*) left=12 ;;
            'stack backtrace:' | failures:) left=0 ;;
        esac
        ((left-- <= 0)) || printf '%.400s\n' "$line" >>"$INTERLOCK_FAILURES"
    done
}

# Makes sure that librdkafka, which only interlock-forward contains, can be compiled.
need_openssl() {
    local missing=()
    command -v make >/dev/null || missing+=(make)
    command -v pkg-config >/dev/null || missing+=(pkg-config)
    pkg-config --exists openssl 2>/dev/null || missing+=(libssl-dev)
    pkg-config --exists zlib 2>/dev/null || missing+=(zlib1g-dev)
    [ ${#missing[@]} = 0 ] || install_missing "${missing[@]}"
}

# Every optimised build selects these, whichever programs it needs. Another selection would change the features of their
# dependencies, and so compile most crates again.
release_packages=(--package=interlock-{cli,bench,torture})

# Builds interlock-forward into $BUILD_DIR. It selects the same packages as `build`, so its dependencies have the same
# features.
build_forward() (
    local options=(--profile "$profile" --locked --features interlock-forward/program --bin=interlock-forward)
    cd "$ROOT" || exit
    need_openssl
    if [ $profile = dev ]; then
        run_cargo build "${options[@]}" --workspace --examples >&2 || die "the build failed"
    else
        # Without RocksDB, and so with the compiler of an old system too.
        need_compilers
        use_linker
        CARGO_TARGET_DIR=${BUILD_DIR%/*}
        own_target
        cargo build "${options[@]}" "${release_packages[@]}" --package=interlock-forward >&2 || die "the build failed"
    fi
)

# Builds the program, unless the caller has named one in INTERLOCK.
build_unless_given() {
    if [ "$INTERLOCK" = "${INTERLOCK_DEFAULT:-}" ]; then build; else need_program; fi
}

# build [PACKAGE]...: builds the program, and the binaries of these packages, into $BUILD_DIR.
build() {
    local targets=("${release_packages[@]}") binary
    [ $profile = release ] || targets=(--workspace)
    # With an example, cargo resolves features as it does for tests, so scripts/test reuses all of this build.
    [ $profile = release ] || is_macos || targets+=(--example=backend)
    targets+=(--bin=interlock)
    for binary; do targets+=("--bin=$binary"); done
    say "building (the first build takes several minutes, and longer on ARM or macOS)"
    (cd "$ROOT" && run_cargo build --profile $profile --locked "${targets[@]}") >&2 || die "the build failed"
    INTERLOCK=$BUILD_DIR/interlock
}
