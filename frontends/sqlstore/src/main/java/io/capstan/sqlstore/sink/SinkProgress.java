package io.capstan.sqlstore.sink;

import io.capstan.client.saga.wire.CodecParts;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The state in a sink's checkpoint.
///
/// @param sender the last process that may have sent anything; empty if none has
/// @param delivered counts messages
/// @param partitions by topic, over how many partitions its keys are spread until its next resync
/// @param targetState see [SinkTarget#state]
/// @param topicIds those that the topics had when the sink began to fill them
public record SinkProgress(
        String database,
        String sender,
        long delivered,
        List<Position> tables,
        SortedMap<String, Integer> partitions,
        Bytes targetState,
        TopicIds topicIds) {
    public static final Codec<SinkProgress> CODEC =
            CodecParts.versioned(1, SinkProgress::write, SinkProgress::read);

    public SinkProgress(String database, String sender, long delivered, List<Position> tables) {
        this(database, sender, delivered, tables, new TreeMap<>(), Bytes.EMPTY, TopicIds.none());
    }

    /// Their order is stored.
    public enum Stage {
        /// The feed continues at the cursor in `text`.
        FOLLOWING,
        /// A truncation is due, and then a scan as of `time`.
        RESTARTING,
        /// The same as of now, for the table that has the name now.
        RESYNCING,
        /// Changes are missing, and `text` says why.
        STOPPED
    }

    /// `generation`: the table's number in the [SinkDefinition]. No change that is still to come is
    /// earlier than `time`.
    public record Position(
            String table, long generation, Stage stage, int oid, HybridTime time, String text) {
        Position at(Stage next, String nextText) {
            return new Position(table, generation, next, oid, time, nextText);
        }
    }

    public static SinkProgress of(StandingJob job) {
        Bytes state = job.checkpoint().state();
        return state.isEmpty() ? new SinkProgress("", "", 0, List.of()) : CODEC.decode(state);
    }

    /// A stopped table holds nothing, but the sink's lag grows.
    StandingJob.Checkpoint checkpoint(SinkDefinition sink) {
        return new StandingJob.Checkpoint(
                CODEC.encode(this),
                tables.stream().map(Position::time).reduce(HybridTime.MAX, HybridTime::min),
                tables.stream()
                        .filter(each ->
                                each.stage == Stage.FOLLOWING || each.stage == Stage.RESTARTING)
                        .map(Position::time)
                        .reduce(HybridTime::min)
                        .map(since -> new StandingJob.Hold(since, sink.maxLag(), sink.heldTables()))
                        .orElse(StandingJob.Hold.NONE));
    }

    private void write(WireWriter out) {
        out.text(database).text(sender).varint(delivered).varint(tables.size());
        for (Position each : tables) {
            CodecParts.constants(Stage.values())
                    .write(each.stage, out.text(each.table).varint(each.generation));
            HybridTimeCodec.INSTANCE.write(each.time, out.i32(each.oid));
            out.text(each.text);
        }
        partitions.forEach((topic, count) -> out.text(topic).varint(count));
        // No topic has the empty name.
        if (!targetState.isEmpty() || !topicIds.isEmpty()) out.text("").bytes(targetState);
        if (!topicIds.isEmpty()) topicIds.write(out);
    }

    private static SinkProgress read(WireReader in) {
        String database = in.text();
        String sender = in.text();
        long delivered = in.varint();
        List<Position> tables = Stream.generate(() -> readPosition(in)).limit(in.count()).toList();
        SortedMap<String, Integer> counts = new TreeMap<>();
        Bytes targetState = Bytes.EMPTY;
        while (in.remaining() > 0) {
            String topic = in.text();
            if (topic.isEmpty()) {
                targetState = in.bytes();
                break;
            }
            counts.put(topic, in.varintAsInt());
        }
        TopicIds ids = in.remaining() > 0 ? TopicIds.read(in) : TopicIds.none();
        return new SinkProgress(database, sender, delivered, tables, counts, targetState, ids);
    }

    private static Position readPosition(WireReader in) {
        return new Position(
                in.text(),
                in.varint(),
                CodecParts.constants(Stage.values()).read(in),
                in.i32(),
                HybridTimeCodec.INSTANCE.read(in),
                in.text());
    }
}
