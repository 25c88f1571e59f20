package io.capstan.operatorsim.application;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.dynamo.DynamoGateway;
import io.capstan.gatewaysim.dynamo.Reply;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.serving.http.Header;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.gateway.HttpCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A DynamoDB table. With a log it has a global index, a stream and a time to live, and a third of
/// its keys is written in transactions.
record DynamoTable(Cluster cluster, String name, boolean hasLog) implements Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final String CONSISTENT = ",'ConsistentRead':true";
    static final String NOT_FOUND = "ResourceNotFoundException";

    @Override
    public void create() {
        String extras =
                hasLog()
                        ? ",{'AttributeName':'v','AttributeType':'N'}],'GlobalSecondaryIndexes':[{'IndexName':'byValue',"
                                + "'KeySchema':[{'AttributeName':'v','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}],"
                                + "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}"
                        : "]";
        send(
                "CreateTable",
                "#,'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],"
                        + "'Tags':[{'Key':'capstan:slots','Value':'2'},{'Key':'capstan:shards','Value':'1'},"
                        + "{'Key':'capstan:replication','Value':'"
                        + (hasLog ? "raft" : "quorum")
                        + "'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}"
                        + extras,
                "ResourceInUseException");
        Failure.unless(describe("TableStatus").equals("ACTIVE"), () -> "the table is not active");
        if (hasLog())
            send(
                    "UpdateTimeToLive",
                    "#,'TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}",
                    "ValidationException");
    }

    String describe(String member) {
        return Reply.text(send("DescribeTable", "#").body(), "Table", member);
    }

    @Override
    public boolean uses(String table) {
        return table.startsWith("dynamodb." + name);
    }

    @Override
    public boolean hasExpiry() {
        return hasLog();
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        String expiry =
                ttlSeconds == 0
                        ? ""
                        : ",'t':{'N':'" + (cluster.threads.nowMillis() / 1_000 + ttlSeconds) + "'}";
        write(
                key,
                "Put",
                "#,'Item':{'k':{'N':'" + key + "'},'v':{'N':'" + value + "'}" + expiry + "}");
    }

    @Override
    public void delete(int key) {
        write(key, "Delete", "#,'Key':{'k':{'N':'" + key + "'}}");
    }

    private void write(int key, String action, String members) {
        if (hasLog() && key % 3 == 0)
            send("TransactWriteItems", "'TransactItems':[{'" + action + "':{" + members + "}}]");
        else send(action + "Item", members);
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        for (Json item : scan("#" + (hasLog() ? CONSISTENT : "")))
            rows.put(
                    (int) number(item, "k"),
                    new Item(number(item, "v"), 1_000 * number(item, "t")));
        return rows;
    }

    @Override
    public List<SortedMap<Integer, Long>> readIndexes() {
        if (!hasLog()) return List.of();
        SortedMap<Integer, Long> values = new TreeMap<>();
        for (Json item : scan("#,'IndexName':'byValue'"))
            Failure.unless(
                    values.put((int) number(item, "k"), number(item, "v")) == null,
                    () -> "the index has a second entry for " + Reply.print(item));
        return List.of(values);
    }

    @Override
    public List<String> readWorkload() {
        Json table = send("DescribeTable", "'TableName':'items'").body();
        Stream<String> indexes =
                Stream.of("LocalSecondaryIndexes", "GlobalSecondaryIndexes")
                        .flatMap(member -> Reply.elements(table, "Table", member).stream())
                        .map(index -> ",'IndexName':'" + Reply.text(index, "IndexName") + "'");
        return Stream.concat(Stream.of(CONSISTENT), indexes)
                .flatMap(source -> scan("'TableName':'items'" + source).stream())
                .map(Reply::print)
                .toList();
    }

    private List<Json> scan(String members) {
        List<Json> items = new ArrayList<>();
        Json last = null;
        do {
            Json page =
                    send(
                                    "Scan",
                                    members
                                            + (last == null
                                                    ? ""
                                                    : ",'ExclusiveStartKey':" + Reply.print(last)))
                            .body();
            items.addAll(Reply.elements(page, "Items"));
            last = Reply.at(page, "LastEvaluatedKey");
        } while (last != null);
        return items;
    }

    /// 0 if the item lacks the attribute.
    static long number(@Nullable Json item, String attribute) {
        return Long.parseLong("0" + Reply.text(item, attribute, "N"));
    }

    @Override
    public void drop() {
        send("DeleteTable", "#", NOT_FOUND);
        Failure.unless(
                !send("DescribeTable", "#", NOT_FOUND).isDone(),
                () -> "the table is being deleted");
    }

    @Override
    public Optional<ChangeReader> follower() {
        return hasLog() ? Optional.of(new StreamConsumer(this)) : Optional.empty();
    }

    /// `members` is JSON with single quotes, in which `#` names the table.
    Reply send(String operation, String members, String... expectedErrors) {
        GatewayNodes gateways = cluster.gateways(GatewayKind.DYNAMODB, DynamoGateway::new);
        int place = cluster.anyOf(gateways.serving());
        boolean isOfStreams =
                List.of("DescribeStream", "GetShardIterator", "GetRecords").contains(operation);
        var target =
                new Header(
                        "x-amz-target",
                        (isOfStreams ? "DynamoDBStreams" : "DynamoDB") + "_20120810." + operation);
        Bytes body =
                Bytes.utf8(
                        "{"
                                + members.replace("#", "'TableName':'" + name + "'")
                                        .replace('\'', '"')
                                + "}");
        HttpCall call =
                cluster.threads.await(then ->
                        gateways.post(place, "/", List.of(target), body)
                                .within(cluster.world, TIMEOUT)
                                .onOver(then));
        Failure.unless(call.isComplete(), () -> operation + " got no answer");
        Reply reply = new Reply(call.status(), (Json.Obj) JsonText.parse(call.body()));
        Failure.unless(
                reply.isDone() || List.of(expectedErrors).contains(reply.error()),
                () -> operation + ": " + Reply.print(reply.body()));
        return reply;
    }
}
