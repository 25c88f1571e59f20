package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.RANGE;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes the polls and pages of feeds, and their parts.
public final class FeedCodecs {
    private static final int HAS_ROW = 1;
    private static final int HAS_PREVIOUS = 2;
    private static final int FROM_SCAN = 4;
    private static final int HAS_MERGED = 8;

    public static final Codec<KeyRange> KEYS = RANGE;

    /// At least one span. Each begins where the one before it ends, so it has only its end.
    public static final Codec<List<FeedSpan>> SPANS =
            Codec.of(FeedCodecs::writeSpans, FeedCodecs::readSpans);

    private static final Codec<FeedChange> CHANGE =
            Codec.of(FeedCodecs::writeChange, FeedCodecs::readChange);

    static final Codec<FeedPoll> POLL =
            Codec.of(
                    (poll, out) -> {
                        KEYS.write(poll.keys(), out);
                        SPANS.write(poll.spans(), out);
                        out.bool(poll.withPrevious())
                                .varint(poll.maxBytes())
                                .varint(poll.waitMillis());
                    },
                    in ->
                            new FeedPoll(
                                    KEYS.read(in),
                                    SPANS.read(in),
                                    in.bool(),
                                    in.varintAsInt(),
                                    in.varintAsInt()));

    static final Codec<FeedPage> PAGE =
            Codec.of(
                    (page, out) -> {
                        ListCodec.write(page.changes(), CHANGE, out);
                        SPANS.write(page.spans(), out);
                        out.bytes(page.shardEnd());
                        ListCodec.write(page.laterShards(), BytesCodec.INSTANCE, out);
                        out.bool(page.hasMore());
                    },
                    in ->
                            new FeedPage(
                                    ListCodec.read(in, CHANGE),
                                    SPANS.read(in),
                                    in.bytes().compact(),
                                    ListCodec.read(in, BytesCodec.INSTANCE),
                                    in.bool()));

    private FeedCodecs() {}

    private static void writeSpans(List<FeedSpan> spans, WireWriter out) {
        out.varint(spans.size()).bytes(spans.getFirst().range().from());
        for (FeedSpan span : spans) {
            HybridTimeCodec.INSTANCE.write(span.time(), out.bytes(span.range().until()));
            out.bool(span.needsScan()).bytes(span.position());
        }
    }

    /// Spans outlive their frame, so they do not share its bytes.
    private static List<FeedSpan> readSpans(WireReader in) {
        int count = in.count();
        if (count == 0) throw new MalformedDataException("a feed has no span");
        List<FeedSpan> spans = new ArrayList<>();
        Bytes from = in.bytes().compact();
        for (int left = count; left > 0; left--) {
            Bytes until = in.bytes().compact();
            if (until.isEmpty() ? left > 1 : until.compareTo(from) <= 0)
                throw new MalformedDataException("the spans of a feed are not ascending");
            spans.add(
                    new FeedSpan(
                            new KeyRange(from, until),
                            HybridTimeCodec.INSTANCE.read(in),
                            in.bool(),
                            in.bytes().compact()));
            from = until;
        }
        return spans;
    }

    private static void writeChange(FeedChange change, WireWriter out) {
        HybridTimeCodec.INSTANCE.write(change.time(), out.bytes(change.key()));
        out.u8(
                (change.row().isPresent() ? HAS_ROW : 0)
                        | (change.previous().isPresent() ? HAS_PREVIOUS : 0)
                        | (change.isFromScan() ? FROM_SCAN : 0)
                        | (change.merged().isPresent() ? HAS_MERGED : 0));
        change.row().ifPresent(row -> writeRow(row, out));
        change.previous().ifPresent(row -> writeRow(row, out));
        change.merged().ifPresent(row -> VersionedRowCodec.INSTANCE.write(row, out));
    }

    private static FeedChange readChange(WireReader in) {
        Bytes key = in.bytes();
        HybridTime time = HybridTimeCodec.INSTANCE.read(in);
        int marks = in.u8();
        if (marks >= 2 * HAS_MERGED)
            throw new MalformedDataException("unknown marks of a change: " + marks);
        return new FeedChange(
                key,
                time,
                (marks & HAS_ROW) == 0 ? Optional.empty() : Optional.of(readRow(key, in)),
                (marks & HAS_PREVIOUS) == 0 ? Optional.empty() : Optional.of(readRow(key, in)),
                (marks & FROM_SCAN) != 0,
                (marks & HAS_MERGED) == 0
                        ? Optional.empty()
                        : Optional.of(VersionedRowCodec.INSTANCE.read(in)));
    }

    private static void writeRow(Row row, WireWriter out) {
        HybridTimeCodec.INSTANCE.write(row.version(), out.bytes(row.value()));
        out.bytes(row.context()).varint(row.expiry().value());
    }

    private static Row readRow(Bytes key, WireReader in) {
        return new Row(
                key,
                in.bytes(),
                HybridTimeCodec.INSTANCE.read(in),
                in.bytes(),
                new HybridTime(in.varint()));
    }
}
