#!/usr/bin/env bash
# Consul's job: services register, and one that loses the cluster drops out of the list. Needs etcdctl.
. "$(dirname "$0")/common.bash"

trap 'kill $(jobs -p) 2>/dev/null || true' EXIT

register() { # NODE URL
    export ETCDCTL_ENDPOINTS=$(address "$1" etcd)
    lease=$(etcdctl lease grant 8 | awk '{ print $2 }')
    etcdctl put "services/web/$1" "$2" --lease "$lease" >/dev/null
    etcdctl lease keep-alive "$lease" >/dev/null 2>&1 &
}
discover() { etcdctl get services/web/ --prefix --print-value-only | xargs; }

register n3 http://10.0.0.3
register n1 http://10.0.0.1
discover    #> http://10.0.0.1 http://10.0.0.3
cut_off n3
sleep 8     # the lease expires
discover    #> http://10.0.0.1
heal
