#!/usr/bin/env bash
# PowerDNS loads its schema, signs a zone, and answers for it.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_debian pdns-server pdns-backend-pgsql libboost-program-options1.74.0 libluajit-5.1-2 libluajit-5.1-common libsodium23 \
    python3-dnspython
begin_database
libraries=$(echo "$installed"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH=$libraries
port=$(free_port)
run_sql -f "$(find "$installed" -name schema.pgsql.sql -type f | head -n 1)"
printf '%s\n' launch=gpgsql "module-dir=$libraries/pdns" gpgsql-{"host=$sql_host","port=$sql_port","dbname=$database",user=capstan,dnssec=yes} \
    local-address=127.0.0.1 "local-port=$port" "socket-dir=$work" security-poll-suffix= >pdns.conf
zone() { quietly "$installed/usr/bin/pdnsutil" --config-dir="$work" "$@"; }
zone create-zone port.test ns.port.test
zone add-record port.test quay A 192.0.2.7
zone secure-zone port.test
zone rectify-zone port.test
zone add-autoprimary 192.0.2.1 ns.port.test
serve "$installed/usr/sbin/pdns_server" --config-dir="$work"
for _ in $(seq 100); do listens "$port" || sleep 0.2; done
PYTHONPATH=$installed/usr/lib/python3/dist-packages python3 - "$port" <<'END'
import sys
import dns.message, dns.query

def ask(name):
    return dns.query.tcp(dns.message.make_query(name, "A", want_dnssec=True), "127.0.0.1", 30, int(sys.argv[1])).to_text()

found, absent = ask("quay.port.test"), ask("pier.port.test")
assert "192.0.2.7" in found and "RRSIG" in found, found
assert "NXDOMAIN" in absent and "NSEC quay.port.test" in absent, absent
END
