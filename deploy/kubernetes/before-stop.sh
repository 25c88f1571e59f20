#!/usr/bin/env bash
# Runs before Kubernetes sends SIGTERM. Waits until every shard can do without this node, since the pod that restarted
# before it may be ready and still catch up. A hook cannot refuse the stop, so it gives up after a while.
set -u

# The client service needs this long to stop sending new connections here.
endpoint_removal_seconds=5
# Must leave the node 30 s of terminationGracePeriodSeconds.
max_wait_seconds=85

sleep "$endpoint_removal_seconds"
while ((SECONDS < max_wait_seconds)); do
    status=$(curl -s -o /dev/null -w '%{http_code}' --max-time 5 --noproxy '*' --cacert "$CAPSTAN_CERTS/ca.crt" \
        --cert "$CAPSTAN_CERTS/client.root.crt" --key "$CAPSTAN_CERTS/client.root.key" \
        "https://$HEALTH_ADDRESS/safe-to-stop")
    case $status in
        200 | 000) exit 0 ;; # 000: the node does not answer, so waiting cannot help
    esac
    sleep 1
done
echo "stopping although /safe-to-stop answers $status: some shards may refuse requests until this node returns" >&2
exit 1
