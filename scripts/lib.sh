# What the scripts share; to be sourced. Sets ROOT, CARGO_TARGET_DIR and INTERLOCK.
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# Dependencies take minutes to build: one directory outside the checkout serves every clone.
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/interlock/target}
# The program that scripts run: the development build, unless the environment names another.
export INTERLOCK=${INTERLOCK:-$CARGO_TARGET_DIR/debug/interlock}
profile=dev BUILD_DIR=$CARGO_TARGET_DIR/debug

say() { printf '%s\n' "$*" >&2; }
die() { say "$(basename "$0"): $*"; exit 1; }

# Makes sure that everything is there that a build needs: installs it where it can, else says what
# is missing.
need_tools() {
    command -v cargo >/dev/null || die "cargo is missing: install Rust 1.88 or newer (https://rustup.rs)"
    local missing=()
    command -v c++ >/dev/null || missing+=(g++)
    command -v make >/dev/null || missing+=(make)
    local tool
    for tool in "$@"; do command -v "$tool" >/dev/null || missing+=("$tool"); done
    # RocksDB's bindings are generated with libclang.
    compgen -G '/usr/lib/llvm-*/lib/libclang*.so*' >/dev/null && compgen -G '/usr/lib/llvm-*/lib/libclang[.-]*so*' | grep -qv cpp \
        || missing+=(libclang-dev)
    install_missing "${missing[@]}"
}

# need_packages COMMAND=PACKAGE...: makes sure that these commands are there, each from a package of Debian.
need_packages() {
    local missing=() pair
    for pair in "$@"; do command -v "${pair%%=*}" >/dev/null || missing+=("${pair#*=}"); done
    install_missing "${missing[@]}"
}

# install_missing [PACKAGE]...: installs what is missing, or says that it is.
install_missing() {
    [ $# -gt 0 ] || return 0
    if command -v apt-get >/dev/null && [ "$(id -u)" = 0 ]; then
        say "installing $*"
        apt-get update -qq >&2 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$@" >&2 \
            || die "cannot install $*: install them by hand"
    else
        die "missing: $*. On Debian: sudo apt-get install $*"
    fi
}

# install_servers [PACKAGE]...: as install_missing, but does not start them. Debian does, unless policy-rc.d forbids it.
install_servers() {
    [ $# -gt 0 ] || return 0
    command -v apt-get >/dev/null && [ "$(id -u)" = 0 ] || die "missing: $*. On Debian: sudo apt-get install $*"
    say "installing $*"
    local policy=/usr/sbin/policy-rc.d made=no code=0
    [ -e "$policy" ] || { printf '#!/bin/sh\nexit 101\n' >"$policy"; chmod 755 "$policy"; made=yes; }
    apt-get update -qq >&2 && DEBIAN_FRONTEND=noninteractive \
        apt-get install -y -qq --no-install-recommends "$@" >&2 || code=$?
    [ $made = no ] || rm -f "$policy"
    [ $code = 0 ] || die "cannot install $*: install them by hand"
}

# The programs of the newest PostgreSQL, which Debian keeps out of PATH.
postgres_bin() { compgen -G '/usr/lib/postgresql/*/bin' | sort -V | tail -n 1; }

# Makes sure that PostgreSQL and HAProxy are there.
need_cluster_servers() {
    local missing=()
    PATH=$PATH:/usr/sbin
    [ -x "$(postgres_bin)/postgres" ] || missing+=(postgresql)
    command -v haproxy >/dev/null || missing+=(haproxy)
    install_servers "${missing[@]}"
}

# Installs cargo-deny beside what is built, where it is missing: about a minute on two cores, once.
need_deny() {
    local tools=$CARGO_TARGET_DIR/tools version=0.20.2
    export PATH=$PATH:$tools/bin
    cargo deny --version >/dev/null 2>&1 && return
    say "installing cargo-deny $version"
    CARGO_TARGET_DIR=$tools/build CARGO_PROFILE_DEV_DEBUG=false cargo install cargo-deny --debug --locked --quiet \
        --version "$version" --root "$tools" >&2 || return
    rm -rf "$tools/build"
}

# Unpacks promtool from Debian's package beside what is built, where it is missing. Installing the package would start a
# server.
need_promtool() {
    local tools=$CARGO_TARGET_DIR/tools dir
    export PATH=$PATH:$tools/prometheus/usr/bin
    command -v promtool >/dev/null && return
    command -v apt-get >/dev/null && command -v dpkg >/dev/null || return
    say "getting promtool"
    mkdir -p "$tools"
    dir=$(mktemp -d "$tools/promtool.XXXXXX")
    # A new machine has no list of packages yet, and only root gets one.
    (
        cd "$dir"
        download=(apt-get download -qq -o APT::Sandbox::User=root prometheus)
        "${download[@]}" || { apt-get update -qq && "${download[@]}"; }
        dpkg -x prometheus_*.deb prometheus && mv prometheus "$tools/"
    ) >/dev/null || true
    rm -rf "$dir"
    command -v promtool >/dev/null
}

# Selects the fully optimised build, for packages and measurements.
use_release() {
    profile=release BUILD_DIR=$CARGO_TARGET_DIR/release
    INTERLOCK=$BUILD_DIR/interlock
}

# Starts to compile RocksDB in the background where it is missing, and has cargo use it: by the wrapper, only the crate
# that contains the library waits for it. Leaves other platforms to cargo, and a library that the environment names alone.
use_rocksdb() {
    [ -z "${ROCKSDB_LIB_DIR:-}" ] && [ "$(uname -sm)" = 'Linux x86_64' ] || return 0
    export INTERLOCK_PROFILE=$profile
    # Its first words are where the library will be. Ctrl-C ends it too.
    read -r ROCKSDB_LIB_DIR < <(trap - INT && exec "$ROOT/scripts/rocksdb") || exit 1
    export ROCKSDB_LIB_DIR ROCKSDB_STATIC=1 CARGO_BUILD_RUSTC_WRAPPER=$ROOT/scripts/rustc
    # Where the user has a wrapper of their own, cargo does not take ours.
    [ -z "${RUSTC_WRAPPER:-}" ] || "$ROOT/scripts/rocksdb" >/dev/null || exit 1
}

# Removes our own crates from what was built for another checkout or with another RocksDB. Cargo takes packages
# at the same place below two checkouts for the same ones, and would run the tests of the other checkout.
own_target() {
    local built_for="$ROOT ${ROCKSDB_LIB_DIR:-}" marker=$CARGO_TARGET_DIR/checkout-$profile
    if [ -d "$BUILD_DIR" ] && [ "$(cat "$marker" 2>/dev/null)" != "$built_for" ]; then
        say "built last for another checkout: our own crates are built again"
        (cd "$ROOT" && cargo clean --profile $profile --locked --quiet -p librocksdb-sys \
            $(sed -n 's/^name = "\(interlock-.*\)"/-p \1/p' crates/*/Cargo.toml)) >&2
    fi
    mkdir -p "$CARGO_TARGET_DIR"
    printf '%s\n' "$built_for" >"$marker"
}

# run_cargo ARGUMENT...: runs cargo with the RocksDB of the selected profile. The subshell keeps that choice from
# leaking into a later build of the other profile.
run_cargo() (
    need_tools
    use_rocksdb
    own_target
    cargo "$@"
)

# Makes sure that librdkafka, which only interlock-forward contains, can be compiled.
need_openssl() {
    local missing=()
    command -v pkg-config >/dev/null || missing+=(pkg-config)
    pkg-config --exists openssl 2>/dev/null || missing+=(libssl-dev)
    pkg-config --exists zlib 2>/dev/null || missing+=(zlib1g-dev)
    install_missing "${missing[@]}"
}

# Builds interlock-forward into $BUILD_DIR. It selects the same packages as `build`, and so reuses its dependencies.
build_forward() {
    local targets=(--package=interlock-cli --package=interlock-forward)
    [ $profile = release ] || targets=(--workspace --examples)
    need_openssl
    (cd "$ROOT" && run_cargo build --profile $profile --locked "${targets[@]}" --features interlock-forward/program \
        --bin=interlock-forward) >&2 || die "the build failed"
}

# build [PACKAGE]...: builds the program, and the binaries of these packages, into $BUILD_DIR.
build() {
    local targets=(--package=interlock-cli "${@/#/--package=}")
    # With an example, cargo resolves features as it does for tests, so scripts/test reuses all of this build.
    [ $profile = release ] || targets=(--workspace --examples --bin=interlock "${@/#/--bin=}")
    say "building (the first build takes several minutes)"
    (cd "$ROOT" && run_cargo build --profile $profile --locked "${targets[@]}") >&2 || die "the build failed"
    INTERLOCK=$BUILD_DIR/interlock
}
