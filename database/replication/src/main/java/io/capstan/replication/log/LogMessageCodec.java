package io.capstan.replication.log;

import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.wire.EntryCodec;
import io.capstan.kernel.wire.SnapshotChunkCodec;
import java.util.ArrayList;
import java.util.List;

/// Encodes the shared messages: a kind, the sender's term, then the fields of that kind in order. A
/// number never changes its meaning. A protocol's own kinds are 1 to 4, and from 32 on.
public final class LogMessageCodec {
    private static final int APPEND_REQUEST = 5;
    private static final int APPEND_RESPONSE = 6;
    private static final int APPEND_REJECTED = 7;
    private static final int HEARTBEAT = 8;
    private static final int HEARTBEAT_RESPONSE = 9;
    private static final int READ_INDEX_REQUEST = 10;
    private static final int READ_INDEX_RESPONSE = 11;
    private static final int SNAPSHOT_REQUEST = 12;
    private static final int SNAPSHOT_RESPONSE = 13;
    private static final int TIMEOUT_NOW = 14;

    private LogMessageCodec() {}

    public static void write(LogMessage value, WireWriter out) {
        switch (value) {
            case LogMessage.AppendRequest m -> writeAppend(m, begin(out, APPEND_REQUEST, m));
            case LogMessage.AppendResponse m -> begin(out, APPEND_RESPONSE, m).varint(m.match());
            case LogMessage.AppendRejected m ->
                    begin(out, APPEND_REJECTED, m)
                            .varint(m.rejectedIndex())
                            .varint(m.hintIndex())
                            .varint(m.hintTerm())
                            .bool(m.uninitialized());
            case LogMessage.Heartbeat m -> writeHeartbeat(m, begin(out, HEARTBEAT, m));
            case LogMessage.HeartbeatResponse m ->
                    begin(out, HEARTBEAT_RESPONSE, m)
                            .varint(m.round())
                            .varint(m.received())
                            .varint(m.durable())
                            .bool(m.quiesced());
            case LogMessage.ReadIndexRequest m ->
                    begin(out, READ_INDEX_REQUEST, m).varint(m.correlationId());
            case LogMessage.ReadIndexResponse m ->
                    begin(out, READ_INDEX_RESPONSE, m)
                            .varint(m.correlationId())
                            .varint(m.index())
                            .bool(m.granted());
            case LogMessage.SnapshotRequest m -> {
                begin(out, SNAPSHOT_REQUEST, m).i64(m.stream()).i64(m.floor().value());
                SnapshotChunkCodec.INSTANCE.write(m.chunk(), out);
            }
            case LogMessage.SnapshotResponse m ->
                    begin(out, SNAPSHOT_RESPONSE, m).i64(m.stream()).varint(m.nextChunk());
            case LogMessage.TimeoutNow m -> begin(out, TIMEOUT_NOW, m);
        }
    }

    public static WireWriter begin(WireWriter out, int kind, TermMessage message) {
        return out.u8(kind).varint(message.term());
    }

    private static void writeAppend(LogMessage.AppendRequest m, WireWriter out) {
        out.varint(m.previousIndex()).varint(m.previousTerm()).varint(m.commit());
        out.i64(m.closed().value()).varint(m.closedIndex()).varint(m.entries().size());
        for (int i = 0; i < m.entries().size(); i++)
            EntryCodec.INSTANCE.write(m.entries().get(i), out);
    }

    private static void writeHeartbeat(LogMessage.Heartbeat m, WireWriter out) {
        out.varint(m.round()).varint(m.commit()).i64(m.closed().value());
        out.varint(m.closedIndex()).varint(m.lastIndex()).bool(m.quiesce());
    }

    /// Reads the fields that follow `kind` and `term`.
    public static LogMessage read(int kind, long term, WireReader in) {
        return switch (kind) {
            case APPEND_REQUEST -> readAppend(term, in);
            case APPEND_RESPONSE -> new LogMessage.AppendResponse(term, in.varint());
            case APPEND_REJECTED ->
                    new LogMessage.AppendRejected(
                            term, in.varint(), in.varint(), in.varint(), in.bool());
            case HEARTBEAT ->
                    new LogMessage.Heartbeat(
                            term,
                            in.varint(),
                            in.varint(),
                            new HybridTime(in.i64()),
                            in.varint(),
                            in.varint(),
                            in.bool());
            case HEARTBEAT_RESPONSE ->
                    new LogMessage.HeartbeatResponse(
                            term, in.varint(), in.varint(), in.varint(), in.bool());
            case READ_INDEX_REQUEST -> new LogMessage.ReadIndexRequest(term, in.varint());
            case READ_INDEX_RESPONSE ->
                    new LogMessage.ReadIndexResponse(term, in.varint(), in.varint(), in.bool());
            case SNAPSHOT_REQUEST ->
                    new LogMessage.SnapshotRequest(
                            term,
                            in.i64(),
                            new HybridTime(in.i64()),
                            SnapshotChunkCodec.INSTANCE.read(in));
            case SNAPSHOT_RESPONSE ->
                    new LogMessage.SnapshotResponse(term, in.i64(), chunkNumber(in));
            case TIMEOUT_NOW -> new LogMessage.TimeoutNow(term);
            default -> throw new MalformedDataException("unknown message kind " + kind);
        };
    }

    private static int chunkNumber(WireReader in) {
        long number = in.varint();
        if (number > Integer.MAX_VALUE)
            throw new MalformedDataException("chunk number " + number + " is too large");
        return (int) number;
    }

    private static LogMessage readAppend(long term, WireReader in) {
        long previousIndex = in.varint();
        long previousTerm = in.varint();
        long commit = in.varint();
        HybridTime closed = new HybridTime(in.i64());
        long closedIndex = in.varint();
        int count = in.count();
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) entries.add(follower(in, previousIndex + i + 1, term));
        return new LogMessage.AppendRequest(
                term, previousIndex, previousTerm, entries, commit, closed, closedIndex);
    }

    /// Reads one entry of an append, and rejects entries that do not follow one another.
    private static Entry follower(WireReader in, long index, long term) {
        Entry entry = EntryCodec.INSTANCE.read(in);
        if (entry.index() != index || entry.term() > term)
            throw new MalformedDataException(
                    "entry " + entry + " where entry " + index + " was expected");
        return entry;
    }
}
