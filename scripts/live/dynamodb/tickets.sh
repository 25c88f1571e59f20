# The AWS command line issues numbered tickets: each transaction puts one and counts it.
#   tickets.sh AWS ENDPOINT
set -eu
aws=$1 endpoint=$2
items() { "$aws" --endpoint-url "$endpoint" --output text dynamodb "$@"; }
streams() { "$aws" --endpoint-url "$endpoint" --output text dynamodbstreams "$@"; }
expect() { [ "$2" = "$3" ] || { echo "$1: $2 instead of $3" >&2 && exit 1; }; }

stream=$(items create-table --table-name tickets --billing-mode PAY_PER_REQUEST --tags Key=capstan:slots,Value=2 \
    --attribute-definitions AttributeName=id,AttributeType=N AttributeName=desk,AttributeType=S --key-schema AttributeName=id,KeyType=HASH \
    --global-secondary-indexes 'IndexName=byDesk,KeySchema=[{AttributeName=desk,KeyType=HASH},{AttributeName=id,KeyType=RANGE}],Projection={ProjectionType=KEYS_ONLY}' \
    --stream-specification StreamEnabled=true,StreamViewType=KEYS_ONLY --query TableDescription.LatestStreamArn)

issued=0
until [ -e stop ]; do
    issued=$((issued + 1))
    items transact-write-items --transact-items '[
        {"Put": {"TableName": "tickets", "Item": {"id": {"N": "'$issued'"}, "desk": {"S": "north"}}, "ConditionExpression": "attribute_not_exists(id)"}},
        {"Update": {"TableName": "tickets", "Key": {"id": {"N": "0"}}, "UpdateExpression": "ADD issued :one", "ExpressionAttributeValues": {":one": {"N": "1"}}}}]'
    echo "ticket $issued"
done

expect "the count" "$(items get-item --table-name tickets --key '{"id": {"N": "0"}}' --consistent-read --query Item.issued.N)" "$issued"
expect "the index" "$(items query --table-name tickets --index-name byDesk --page-size 3 --key-condition-expression 'desk = :desk' \
    --expression-attribute-values '{":desk": {"S": "north"}}' --query 'Items[].id.N' | xargs)" "$(seq "$issued" | xargs)"
records=0
for shard in $(streams describe-stream --stream-arn "$stream" --query 'StreamDescription.Shards[].ShardId'); do
    iterator=$(streams get-shard-iterator --stream-arn "$stream" --shard-id "$shard" --shard-iterator-type TRIM_HORIZON)
    records=$((records + $(streams get-records --shard-iterator "$iterator" --query 'length(Records)')))
done
expect "the stream" "$records" $((2 * issued))
items delete-table --table-name tickets >/dev/null
echo "$issued tickets, in the index and the stream"
