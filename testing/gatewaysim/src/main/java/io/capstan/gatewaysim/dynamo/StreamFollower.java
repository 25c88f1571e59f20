package io.capstan.gatewaysim.dynamo;

import io.capstan.json.Json;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Follows all shards of the table's stream, each page through any node, and replays their records.
///
/// 1. The sequence numbers of a shard rise.
/// 2. A record's old image is the new image of the item's record before it.
/// 3. The service removes only an item whose time has come.
final class StreamFollower {
    private final ExternalWorkload.Run run;
    private final DynamoClients clients;

    /// The items as the records so far leave them.
    final SortedMap<String, Json> items = new TreeMap<>();

    private final SortedMap<String, String> sequenceNumbers = new TreeMap<>();
    private boolean isStopped;

    StreamFollower(ExternalWorkload.Run run, DynamoClients clients) {
        this.run = run;
        this.clients = clients;
    }

    void start(String arn) {
        String stream = "'StreamArn':'" + arn + "'";
        clients.sendUntilDone(
                "DescribeStream",
                "{" + stream + "}",
                answer -> {
                    for (Json shard : Reply.elements(answer, "StreamDescription", "Shards"))
                        resume(stream, Reply.text(shard, "ShardId"));
                });
    }

    void stop() {
        isStopped = true;
    }

    private void resume(String stream, String shard) {
        String last = sequenceNumbers.get(shard);
        String position =
                last == null
                        ? "'TRIM_HORIZON'"
                        : "'AFTER_SEQUENCE_NUMBER','SequenceNumber':'" + last + "'";
        clients.sendUntilDone(
                "GetShardIterator",
                "{" + stream + ",'ShardId':'" + shard + "','ShardIteratorType':" + position + "}",
                answer -> read(stream, shard, Reply.text(answer, "ShardIterator")));
    }

    /// After a failure it resumes from its last sequence number, as a consumer that has restarted.
    private void read(String stream, String shard, String iterator) {
        if (isStopped) return;
        clients.send(
                "GetRecords",
                "{'Limit':20,'ShardIterator':'" + iterator + "'}",
                reply -> {
                    List<Json> records = Reply.elements(reply.body(), "Records");
                    records.forEach(record -> replay(shard, record));
                    Runnable next =
                            reply.isDone()
                                    ? () ->
                                            read(
                                                    stream,
                                                    shard,
                                                    Reply.text(reply.body(), "NextShardIterator"))
                                    : () -> resume(stream, shard);
                    clients.later(
                            records.isEmpty()
                                    ? () -> clients.later(() -> clients.later(next))
                                    : next);
                });
    }

    private void replay(String shard, Json record) {
        Json change = Reply.at(record, "dynamodb");
        String number = Reply.text(change, "SequenceNumber");
        String before = sequenceNumbers.put(shard, number);
        require(
                before == null || new BigInteger(before).compareTo(new BigInteger(number)) < 0,
                record,
                "follows " + before);
        String name = ItemRequests.nameOf(Reply.at(change, "Keys"));
        Json after = Reply.at(change, "NewImage");
        Json old = after == null ? items.remove(name) : items.put(name, after);
        require(
                Objects.equals(old, Reply.at(change, "OldImage")),
                record,
                "follows the image " + Reply.print(old));
        if (Reply.at(record, "userIdentity") == null) return;
        String expiry = Reply.text(old, "t", "N");
        require(
                !expiry.isEmpty()
                        && Long.parseLong(expiry)
                                <= Long.parseLong(
                                        Reply.print(
                                                Reply.at(change, "ApproximateCreationDateTime"))),
                record,
                "removes an item before its time");
        run.marks().accept(DynamoPlan.Mark.ITEM_EXPIRED);
    }

    private void require(boolean holds, Json record, String otherwise) {
        if (!holds)
            run.violations()
                    .report(
                            ViolationCollector.FEED,
                            "the record " + Reply.print(record) + " " + otherwise);
    }
}
