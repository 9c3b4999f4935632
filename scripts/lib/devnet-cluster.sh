# The part of scripts/devnet that needs PostgreSQL: one member as a cluster, and the counter; to be sourced by it.
# shellcheck shell=bash disable=SC2154 # dir, pids and counter are those of scripts/devnet

cluster_homes=() postgres_pid='' haproxy_pid='' counter_pid='' cluster_api='' database=''

# start_postgres PORT: its data is in DIR/postgres.
start_postgres() {
    local bin home=$dir/postgres user=() deadline=$((SECONDS + 60))
    bin=$(postgres_bin)
    mkdir -p "$home"
    # PostgreSQL refuses to run as root.
    if [ "$(id -u)" = 0 ]; then
        user=(--reuid=nobody --regid=nogroup --clear-groups)
        chown nobody:nogroup "$home"
        chmod o+x "$dir"
        setpriv "${user[@]}" test -w "$home" || die "PostgreSQL runs as nobody, who cannot reach $dir: choose another --dir"
    fi
    if [ ! -e "$home/data" ]; then
        (umask 077 && od -An -N12 -tx1 /dev/urandom | tr -d ' \n' >"$home/password")
        chown --reference="$home" "$home/password"
        (cd "$home" && setpriv "${user[@]}" "$bin/initdb" --pgdata=data --username=interlock --pwfile=password \
            --auth=scram-sha-256 --encoding=UTF8 --locale=C --no-sync) >"$dir/postgres.log" 2>&1 \
            || { tail -n 5 "$dir/postgres.log" >&2; die "cannot make a PostgreSQL database"; }
    fi
    # In a session of its own, so that Ctrl-C stops the nodes before their database.
    (cd "$home" && exec setsid setpriv "${user[@]}" --pdeathsig=INT "$bin/postgres" -D data -h 127.0.0.1 -p "$1" -k '') \
        >>"$dir/postgres.log" 2>&1 </dev/null &
    postgres_pid=$!
    until grep -qs '^ready' "$home/data/postmaster.pid" && [ "$(head -n 1 "$home/data/postmaster.pid")" = $postgres_pid ]; do
        kill -0 $postgres_pid 2>/dev/null && [ $SECONDS -lt $deadline ] \
            || { tail -n 5 "$dir/postgres.log" >&2; die "PostgreSQL does not start"; }
        sleep 0.1
    done
    database=postgresql://interlock@127.0.0.1:$1/postgres
}

# start_counter PORT: its files are in DIR/counter.
start_counter() {
    local home=$dir/counter
    mkdir -p "$home"
    install -m 600 "$dir/postgres/password" "$home/postgres.password"
    cat >"$home/counter.toml" <<END
charter = "../charter.toml"
signing_key = "signing.key"
listen = "127.0.0.1:$1"
database = "$database"
password_file = "postgres.password"
END
    "$INTERLOCK" counter init --config "$home/counter.toml" >"$home/table.toml" 2>>"$home/counter.log" \
        || { tail -n 5 "$home/counter.log" >&2; die "interlock counter init failed"; }
    "$INTERLOCK" counter run --config "$home/counter.toml" 2>>"$home/counter.log" &
    counter_pid=$!
}

# has_leader HOME
has_leader() {
    "$INTERLOCK" cluster status -o json --node "unix:$1/interlock.sock" 2>/dev/null | grep -q '"leader":"'
}

# start_cluster HOME MEMBERS_PORT FIRST_PORT [METRICS_PORT]: HOME becomes node a, and HOME.b and HOME.c join it.
start_cluster() {
    local first=$1 at=$(($3 + 2)) metrics=$4 name home number=11 config command
    cluster_api=127.0.0.1:$3
    # The shipped configuration, with this machine's addresses and user.
    local edits=(-e '/^ *\(user\|group\) /d' -e "s/bind :7100/bind 127.0.0.1:$2/" -e "s/bind :7200/bind $cluster_api/")
    config=$(cat "$first/node.toml")
    for name in a b c; do
        home=$first command=init
        if [ $name != a ]; then
            home=$first.$name command=join metrics=''
            mkdir -p "$home"
            install -m 600 "$first"/{charter.toml,feed.key,pepper.key} "$home/"
            [ "$counter" = no ] || install -m 600 "$first/counter.key" "$home/"
        fi
        install -m 600 "$dir/postgres/password" "$home/postgres.password"
        metrics=${metrics:-$((at + 3))}
        cat >"$home/node.toml" <<END
listen = "127.0.0.1:$at"
$config

[api]
listen = "127.0.0.1:$((at + 1))"

[metrics]
listen = "127.0.0.1:$metrics"

[cluster]
name = "$name"
database = "$database"
password_file = "postgres.password"
listen = "127.0.0.1:$((at + 2))"
END
        edits+=(-e "s/192.0.2.$number:7100 port 7600/127.0.0.1:$at port $metrics/")
        edits+=(-e "s/192.0.2.$number:7200 port 7600/127.0.0.1:$((at + 1)) port $metrics/")
        at=$((at + 4)) number=$((number + 1))
        cluster_homes+=("$home")
        if [ ! -e "$home/cluster.keys" ]; then
            [ $name = a ] || await "$first" "does not lead" has_leader "$first"
            "$INTERLOCK" cluster $command --config "$home/node.toml" >>"$home/node.log" 2>&1 \
                || { tail -n 5 "$home/node.log" >&2; die "interlock cluster $command failed"; }
        fi
        start_node "$home"
    done
    sed "${edits[@]}" "$ROOT/node-config/haproxy.cfg" >"$dir/haproxy.cfg"
    ! grep -q '^ *server .*192\.0\.2\.\|^ *bind :' "$dir/haproxy.cfg" || die "node-config/haproxy.cfg has unexpected addresses"
    setpriv --pdeathsig=TERM haproxy -db -dR -f "$dir/haproxy.cfg" >>"$dir/haproxy.log" 2>&1 </dev/null &
    haproxy_pid=$!
}

haproxy_answers() {
    kill -0 $haproxy_pid 2>/dev/null || { tail -n 5 "$dir/haproxy.log" >&2; die "HAProxy ended"; }
    INTERLOCK_TOKEN=$(<"$dir/token") "$INTERLOCK" node status --node "http://$cluster_api" >/dev/null 2>&1
}

# Creates DIR/token, a backend's token for the cluster's TCP addresses, and waits until it works through HAProxy.
await_cluster() {
    local sockets
    sockets=$(printf 'unix:%s/interlock.sock,' "${cluster_homes[@]}")
    [ -s "$dir/token" ] || (umask 077 && "$INTERLOCK" token create --name devnet --backend \
        --role lookup,apply,flag,watch,operate --node "${sockets%,}" >"$dir/token" 2>>"$dir/token.log") \
        || { tail -n 5 "$dir/token.log" >&2; die "cannot create a token"; }
    await "${cluster_homes[0]}" "is not reached through HAProxy" haproxy_answers
}

describe_cluster() {
    local home
    say "${cluster_homes[0]##*/} is a cluster (interlock cluster status)"
    say "  HAProxy     --node http://$cluster_api, with the token in $dir/token"
    for home in "${cluster_homes[@]}"; do
        say "  process ${pids[$home]}  --node unix:$home/interlock.sock"
    done
    say "  PostgreSQL  $database, process $postgres_pid, password in $dir/postgres/password"
}

# Waits for the nodes, which release their lease as they stop.
stop_servers() {
    # If a signal has interrupted `wait` just as a node ended, bash may wait for that node forever.
    local pid
    for pid in "${pids[@]}"; do
        while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
    done
    [ -z "$haproxy_pid" ] || kill "$haproxy_pid" 2>/dev/null || true
    [ -z "$counter_pid" ] || kill "$counter_pid" 2>/dev/null || true
    [ -z "$postgres_pid" ] || kill -INT "$postgres_pid" 2>/dev/null || true
}
