package io.capstan.core.feed;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.FeedCodecs;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;

/// Where a reader stands in the feed of a table: ranges of keys, each with the time up to which it
/// has all changes. It names no shard, replica or index, so it outlives all of them.
///
/// Its [text][#toString] is Base64url of a version byte, the fields, and a CRC32C of both. The
/// checksum detects accidents and is no signature: a cursor grants nothing.
public final class FeedCursor {
    private static final int VERSION = 1;
    private static final int CHECKSUM_BYTES = 4;

    private final ClusterId cluster;
    private final TableId table;
    private final KeyRange keys;
    private final HybridTime startTime;
    private final List<FeedSpan> spans;

    private FeedCursor(
            ClusterId cluster,
            TableId table,
            KeyRange keys,
            HybridTime startTime,
            List<FeedSpan> spans) {
        this.cluster = cluster;
        this.table = table;
        this.keys = keys;
        this.startTime = startTime;
        this.spans = List.copyOf(spans);
    }

    /// The cursor of a new feed. Inside a cluster, `cluster` may be [ClusterId#UNKNOWN].
    @Internal
    public static FeedCursor atStart(ClusterId cluster, TableEntry table, FeedOptions options) {
        KeyRange keys = options.keys();
        HybridTime start = options.startTime().orElse(HybridTime.ZERO);
        FeedSpan all =
                new FeedSpan(routingKeys(table, keys), start, options.hasFirstScan(), Bytes.EMPTY);
        return new FeedCursor(cluster, table.id(), keys, start, List.of(all));
    }

    /// The rows of a range of keys lie in all shards of a hash table.
    static KeyRange routingKeys(TableEntry table, KeyRange keys) {
        return table.policy().partitioning() == Partitioning.RANGE ? keys : KeyRange.ALL;
    }

    /// The cursor in which every span of a leaderless table has this position.
    @Internal
    public FeedCursor withPosition(Bytes position) {
        return movedTo(
                startTime,
                spans.stream()
                        .map(span ->
                                new FeedSpan(span.range(), span.time(), span.needsScan(), position))
                        .toList());
    }

    /// For a reader that has thrown away the changes after this time.
    @Internal
    public FeedCursor notAfter(HybridTime time) {
        return movedTo(
                startTime,
                spans.stream()
                        .map(span -> span.withTime(HybridTime.min(span.time(), time)))
                        .toList());
    }

    /// For a reader of a range table that takes the changes from here to `end` in the order of
    /// their keys, and has come as far as `last`.
    @Internal
    public FeedCursor partWayTo(FeedCursor end, FeedChange last) {
        Bytes next = last.key().concat(Bytes.wrap(new byte[1]));
        List<FeedSpan> reached = FeedSpans.before(end.spans, last.key());
        reached.add(
                FeedSpan.completeUntil(
                        new KeyRange(last.key(), next),
                        last.isFromScan() ? end.startTime : last.time()));
        reached.addAll(FeedSpans.from(spans, next));
        return movedTo(end.startTime, reached);
    }

    FeedCursor movedTo(HybridTime start, List<FeedSpan> reached) {
        return new FeedCursor(cluster, table, keys, start, FeedSpans.joined(reached));
    }

    public ClusterId cluster() {
        return cluster;
    }

    public TableId table() {
        return table;
    }

    /// The keys whose changes the feed delivers.
    public KeyRange keys() {
        return keys;
    }

    /// The time after which the feed's changes begin, and as of which its first scan reads.
    /// [HybridTime#ZERO] in a leaderless table.
    public HybridTime startTime() {
        return startTime;
    }

    @Internal
    public List<FeedSpan> spans() {
        return spans;
    }

    @Internal
    public Bytes encode() {
        WireWriter out = new WireWriter().u8(VERSION).i64(cluster.value()).i64(table.value());
        FeedCodecs.KEYS.write(keys, out);
        HybridTimeCodec.INSTANCE.write(startTime, out);
        FeedCodecs.SPANS.write(spans, out);
        return out.i32(checksum(out.view(0))).bytes();
    }

    /// Reads what [#encode] wrote; throws [MalformedDataException] for anything else.
    @Internal
    public static FeedCursor decode(Bytes encoded) {
        int end = encoded.length() - CHECKSUM_BYTES;
        if (end < 1 || encoded.intAt(end) != checksum(encoded.slice(0, end)))
            throw new MalformedDataException("it is damaged or incomplete");
        WireReader in = new WireReader(encoded.slice(0, end));
        if (in.u8() != VERSION) throw new MalformedDataException("a newer program has written it");
        FeedCursor cursor =
                new FeedCursor(
                        new ClusterId(in.i64()),
                        new TableId(in.i64()),
                        FeedCodecs.KEYS.read(in),
                        HybridTimeCodec.INSTANCE.read(in),
                        FeedCodecs.SPANS.read(in));
        in.requireEnd();
        return cursor;
    }

    /// Reads the text of [#toString]; throws `IllegalArgumentException` for any other.
    public static FeedCursor parse(String text) {
        try {
            return decode(Bytes.wrap(Base64.getUrlDecoder().decode(text.strip())));
        } catch (IllegalArgumentException | MalformedDataException e) {
            String why =
                    e instanceof MalformedDataException ? e.getMessage() : "it is no Base64url";
            throw new IllegalArgumentException(
                    "the cursor is invalid: " + why + "; use the complete text of a feed's cursor",
                    e);
        }
    }

    private static int checksum(Bytes body) {
        CRC32C crc = new CRC32C();
        body.addTo(crc);
        return (int) crc.getValue();
    }

    /// The text to store. It has about 25 characters for each shard.
    @Override
    public String toString() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(encode().toArray());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FeedCursor cursor && encode().equals(cursor.encode());
    }

    @Override
    public int hashCode() {
        return encode().hashCode();
    }
}
