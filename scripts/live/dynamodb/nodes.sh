# Sourced by the scripts that use DynamoDB's API, after ../cluster.sh. Opens its port on every node, and gives:
#   endpoint N           the URL of node N
# AWS's clients get dummy keys, and read neither a file of the user nor the instance metadata.
dynamodb_port=()
unset "${!AWS_@}"
export AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=dummy AWS_SECRET_ACCESS_KEY=dummy AWS_DEFAULT_REGION=us-east-1 AWS_REGION=us-east-1 \
    AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_PAGER='' no_proxy=127.0.0.1 NO_PROXY=127.0.0.1

launch_node() {
    if [ -z "${dynamodb_port[$1]:-}" ]; then
        native[100 + $1]=$(free_port) # so that it counts as taken
        dynamodb_port[$1]=${native[100 + $1]}
    fi
    local options=(${options[@]+"${options[@]}"} --dynamodb "127.0.0.1:${dynamodb_port[$1]}")
    launch_node_at "$1" "127.0.0.1:${native[$1]}" "$servers"
}

endpoint() { echo "http${CAPSTAN_CERTS:+s}://127.0.0.1:${dynamodb_port[$1]}"; }
