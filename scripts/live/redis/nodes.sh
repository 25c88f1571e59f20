# Sourced by the scripts redis-*.sh. Gives what ../applications/application.sh gives, with a port for Redis's clients on every node, and:
#   use_valkey | use_python | use_bullmq | use_sidekiq | use_spring    install these programs
#   begin_redis_nodes [OPTION...]    begins the cluster, and sets redis_port[N], and REDIS_PORTS for the programs
#   cli N ARGUMENT...                valkey-cli on node N
#   shard_of TABLE                   its shard, such as s2
#   metric N NAME SHARD              the value that node N reports; a gauge lags by a second or two
#   elections SHARD N...             how many these nodes have won
#   require_sound_nodes TABLE...     fails if a node has logged a defect, or the replicas of a table differ
. "$(dirname "${BASH_SOURCE[0]}")/../applications/application.sh"
sources=$root/scripts/live/redis
with_gateways=redis redis_port=()
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$sources

use_valkey() { from_conda valkey-server=9.1 && valkey=$installed/bin; }
use_python() { from_conda python=3.13 redis-py=7.4 celery=5.6 django=6.0 rq=2.4 && python=$installed/bin/python; }
use_bullmq() { from_npm bullmq@6.9.14 ioredis@6.2.0; }

use_spring() {
    from_maven org.springframework.session:spring-session-data-redis:4.1.1 io.lettuce:lettuce-core:7.7.0.RELEASE \
        jakarta.servlet:jakarta.servlet-api:6.1.0 org.springframework:spring-web:7.0.8
    spring=$installed
}

# Unpacks Sidekiq with the packages that the machine lacks, among them perhaps Ruby. Sets the command `sidekiq_ruby`.
use_sidekiq() {
    local missing folder folders=''
    sidekiq_ruby=(ruby)
    ! command -v sidekiq >/dev/null || return 0
    missing=$(apt-get install -s --no-install-recommends ruby-sidekiq 2>/dev/null | awk '/^Inst/ { print $2 }' | sort)
    [ -n "$missing" ] || skip "Sidekiq is not installed (Debian: ruby-sidekiq)"
    # shellcheck disable=SC2086
    from_debian $missing
    for folder in "$installed"/usr/lib/{,*/}ruby/{vendor_ruby,[0-9]*}; do [ ! -d "$folder" ] || folders+=${folders:+:}$folder; done
    sidekiq_ruby=(env "PATH=$installed/usr/bin:$PATH" "LD_LIBRARY_PATH=$installed/usr/lib/$(uname -m)-linux-gnu" "RUBYLIB=$folders"
        "GEM_PATH=$installed/usr/share/rubygems-integration/all:$(echo "$installed"/usr/lib/ruby/gems/*):" ruby)
}

begin_redis_nodes() {
    local n
    [ -z "${INSTALL_ONLY:-}" ] || skip "installed"
    begin_cluster "$@"
    for n in "${!pid[@]}"; do redis_port[n]=${native[1001 + 10 * n]}; done
    export REDIS_PORTS=${redis_port[*]}
    cd "$work"
}

cli() { timeout 60 "$valkey/valkey-cli" -e -h 127.0.0.1 -p "${redis_port[$1]}" "${@:2}"; }

metric() {
    curl -fs -m 20 "http://127.0.0.1:$(admin_port "${native[$1]}")/metrics" | awk -v name="$2{" -v shard="shard=\"$3\"" \
        'index($1, name) == 1 && index($1, shard) { print $2 + 0 }'
}

shard_of() { on 1 shard list "$1" --json | sed -n 's/.*"shard":"\([^"]*\)".*/\1/p'; }

elections() {
    local n
    for n in "${@:2}"; do metric "$n" capstan_replication_elections_total "$1"; done | awk '{ sum += $1 } END { print sum + 0 }'
}

require_sound_nodes() {
    local table n
    for n in "${!pid[@]}"; do kill -0 "${pid[$n]}" || fail "n$n has ended: $(tail -n 5 "$work/n$n.log")"; done
    ! grep -m 3 'internal error' "$work"/n?.log || fail "a node has logged a defect"
    for table; do quietly on 1 shard verify "$table" --wait 30s; done
}
