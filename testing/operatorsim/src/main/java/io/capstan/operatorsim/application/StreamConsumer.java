package io.capstan.operatorsim.application;

import io.capstan.gatewaysim.dynamo.Reply;
import io.capstan.json.Json;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Scans a DynamoDB table, reads its stream from the beginning, and continues after its last
/// sequence numbers.
final class StreamConsumer implements ChangeReader {
    private static final String[] REFUSALS = {DynamoTable.NOT_FOUND, "TrimmedDataAccessException"};

    private final DynamoTable table;
    private final SortedMap<String, String> positions = new TreeMap<>();
    private String stream = "";

    StreamConsumer(DynamoTable table) {
        this.table = table;
    }

    @Override
    public Optional<String> advance(SortedMap<Integer, Long> mirror) {
        if (positions.isEmpty()) begin(mirror);
        for (String shard : positions.keySet()) {
            Reply reply =
                    table.send(
                            "GetShardIterator",
                            stream
                                    + ",'ShardId':'"
                                    + shard
                                    + "','ShardIteratorType':"
                                    + positions.get(shard),
                            REFUSALS);
            if (reply.isDone())
                reply =
                        table.send(
                                "GetRecords",
                                "'ShardIterator':'"
                                        + Reply.text(reply.body(), "ShardIterator")
                                        + "'",
                                REFUSALS);
            if (!reply.isDone()) return Optional.of(Reply.print(reply.body()));
            if (Reply.at(reply.body(), "NextShardIterator") == null)
                return Optional.of("the shard is closed");
            for (Json record : Reply.elements(reply.body(), "Records"))
                apply(shard, Reply.at(record, "dynamodb"), mirror);
        }
        return Optional.empty();
    }

    private void begin(SortedMap<Integer, Long> mirror) {
        stream = "'StreamArn':'" + table.describe("LatestStreamArn") + "'";
        Json description = table.send("DescribeStream", stream).body();
        table.read().forEach((key, item) -> mirror.put(key, item.value()));
        for (Json shard : Reply.elements(description, "StreamDescription", "Shards"))
            positions.put(Reply.text(shard, "ShardId"), "'TRIM_HORIZON'");
    }

    private void apply(String shard, @Nullable Json change, SortedMap<Integer, Long> mirror) {
        int key = (int) DynamoTable.number(Reply.at(change, "Keys"), "k");
        Json image = Reply.at(change, "NewImage");
        if (image == null) mirror.remove(key);
        else mirror.put(key, DynamoTable.number(image, "v"));
        positions.put(
                shard,
                "'AFTER_SEQUENCE_NUMBER','SequenceNumber':'"
                        + Reply.text(change, "SequenceNumber")
                        + "'");
    }
}
