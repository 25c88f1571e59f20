package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.TransactionResult.PartRead;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads ranges of one keyspace, in either direction, with a program that runs at the shards.
///
/// A short scan is one ordinary page. A longer one goes on in **parts**, which the shards read on
/// their reader threads, several at once. What is left to read is a queue of *pieces*. A piece's
/// answer covers its beginning and says where to cut the rest, so the queue grows as the scan
/// needs:
///
/// | answer | queue afterwards |
/// | --- | --- |
/// | none yet | a-z |
/// | a-c; cuts at e, g; a shard begins at m | c-e, e-g, g-m, m-z |
/// | c-e | e-g, g-m, m-z |
/// | e-g is declined, and read as pages | g-m, m-z |
///
/// Invariant: each key of the ranges is in the queue, or was covered by exactly one result.
public final class RangeScan {
    /// The most parts that are asked for and not yet taken, if the statement has the memory.
    public static final int MAX_OPEN_PARTS = 8;

    /// Up to this many rows, handing a scan to another thread costs more than it saves.
    public static final int FIRST_PAGE_ROWS = 256;

    /// The first part is short, because nothing runs beside it.
    private static final int FIRST_PART_ROWS = 2_048;

    private static final int LIMIT_GROWTH = 8;

    /// What to read.
    ///
    /// @param ranges keys, ascending; only one unless the keyspace is ordered
    /// @param expectedRows how many results the caller will probably take
    /// @param openParts how many parts may be on their way
    public record Request(
            Keyspace keyspace,
            List<KeyRange> ranges,
            boolean backward,
            int expectedRows,
            int openParts,
            PushdownMode mode) {
        /// For one of several scans that run side by side. Only parts can be on their way together.
        Request of(List<KeyRange> ownRanges, int ownRows) {
            return new Request(
                    keyspace,
                    ownRanges,
                    backward,
                    ownRows,
                    1,
                    mode == PushdownMode.OFF ? mode : PushdownMode.ALWAYS);
        }

        KvScan page(int limit, @Nullable Bytes continuation) {
            KeyRange keys = KeyRanges.span(ranges);
            return new KvScan(keyspace.name(), keys.from(), keys.until(), limit, continuation);
        }
    }

    /// The next rows of the scan.
    public sealed interface Result {}

    /// Rows on which no program has run; at least one.
    public record Entries(List<KvPage.Entry> entries) implements Result {}

    /// What the program has made of the rows of one part.
    public record Output(Bytes bytes) implements Result {}

    private static final class Piece {
        final List<KeyRange> ranges;
        @Nullable KvPendingPart part;

        Piece(List<KeyRange> ranges) {
            this.ranges = ranges;
        }
    }

    private final ScanSource source;
    private final Request request;
    private final int maxLimit;
    private final List<Piece> queue = new ArrayList<>();
    private @Nullable PagedRanges pages;
    private boolean beginsWithPage;
    private int limit;
    private int maxExamined = FIRST_PART_ROWS;
    private int openParts;

    public RangeScan(ScanSource source, Request request) {
        this(source, request, Integer.MAX_VALUE);
    }

    /// No part has more than `maxLimit` results.
    RangeScan(ScanSource source, Request request, int maxLimit) {
        this.maxLimit = maxLimit;
        this.source = source;
        this.request = request;
        limit = Math.max(1, request.expectedRows());
        if (request.ranges().isEmpty()) return;
        List<KeyRange> all =
                request.keyspace().ordered() ? request.ranges() : List.of(KeyRange.ALL);
        if (request.mode() == PushdownMode.OFF || !source.scansAtShards())
            pages = new PagedRanges(source, request, all, limit);
        else if (request.mode() == PushdownMode.ON && !request.backward() && all.size() == 1)
            beginsWithPage = true;
        else enqueueAll(all);
    }

    private void enqueueAll(List<KeyRange> all) {
        int most = RowsToRead.Part.MAX_RANGES;
        for (int from = 0; from < all.size(); from += most)
            queue.add(
                    request.backward() ? 0 : queue.size(),
                    new Piece(all.subList(from, Math.min(all.size(), from + most))));
    }

    /// How many answers may be waiting in memory.
    public int openParts() {
        return openParts;
    }

    /// Asks for the next part, without a program, and does not wait for it.
    void sendAhead() {
        if (pages == null) startParts(ScanProgram.NONE);
    }

    /// Null at the end. `program` is asked only if the scan needs parts, and may change.
    public @Nullable Result next(Supplier<ScanProgram> program) {
        List<KvPage.Entry> entries = beginsWithPage ? firstPage() : List.of();
        while (entries.isEmpty()) {
            if (pages != null) {
                entries = pages.nextPage();
                if (entries.isEmpty()) pages = null;
                continue;
            }
            if (queue.isEmpty()) return null;
            PartRead read = takePart(program.get());
            if (!read.output().isEmpty()) return new Output(read.output());
            entries =
                    read.rows().stream()
                            .map(row -> new KvPage.Entry(row.key(), row.value()))
                            .toList();
        }
        return new Entries(entries);
    }

    private List<KvPage.Entry> firstPage() {
        beginsWithPage = false;
        KvPage page = source.scan(request.page(Math.min(limit, FIRST_PAGE_ROWS), null));
        if (page.continuation() != null) {
            List<KeyRange> all =
                    request.keyspace().ordered() ? request.ranges() : List.of(KeyRange.ALL);
            enqueueAll(KeyRanges.from(all, page.continuation()));
        }
        raiseLimit();
        return page.entries();
    }

    private PartRead takePart(ScanProgram program) {
        Optional<PartRead> answer = Optional.empty();
        Piece first = queue.getFirst();
        while (answer.isEmpty()) {
            startParts(program);
            answer = Objects.requireNonNull(first.part).take();
            first.part = null;
            openParts--;
        }
        PartRead read = answer.get();
        queue.removeFirst();
        if (read.isDeclined())
            pages =
                    new PagedRanges(
                            source,
                            request,
                            KeyRanges.within(first.ranges, read.page().routingKeys()),
                            limit);
        // After a short part, the caller may have enough. So may one that has expected a page.
        boolean wasLong =
                readsAhead()
                        && (maxExamined > FIRST_PART_ROWS
                                || request.expectedRows() > KvCursor.MAX_PAGE_ROWS);
        maxExamined = Integer.MAX_VALUE;
        raiseLimit();
        // Without an order, the shards take turns, and so all of them work.
        List<Piece> rest = divideRest(first.ranges, read, program.needsOrder());
        queue.addAll(program.needsOrder() ? 0 : queue.size(), rest);
        if (wasLong) startParts(program);
        return read;
    }

    private void raiseLimit() {
        limit = (int) Math.min(maxLimit, (long) limit * LIMIT_GROWTH);
    }

    /// Not as long as the caller is likely to stop.
    private boolean readsAhead() {
        return limit > KvCursor.MAX_PAGE_ROWS && request.openParts() > 1;
    }

    private void startParts(ScanProgram program) {
        int window = Math.min(queue.size(), readsAhead() ? request.openParts() : 1);
        for (int i = 0; i < window; i++) {
            Piece piece = queue.get(i);
            // Later pieces can hold their answers for long, so they must not use up the window.
            if (piece.part != null || (i > 0 && openParts >= 2 * request.openParts())) continue;
            piece.part =
                    source.startScan(
                            new RowsToRead.Part(
                                    KeyRanges.span(request.ranges()),
                                    piece.ranges,
                                    request.backward(),
                                    limit,
                                    maxExamined,
                                    program.code(),
                                    false,
                                    program.partners()));
            openParts++;
        }
    }

    /// The pieces that follow what the answer has covered, in the order of the scan.
    private List<Piece> divideRest(List<KeyRange> asked, PartRead read, boolean needsOrder) {
        KeyRange covered = read.page().routingKeys();
        List<KeyRange> rest =
                request.backward()
                        ? KeyRanges.before(asked, covered.from())
                        : covered.until().isEmpty()
                                ? List.of()
                                : KeyRanges.from(asked, covered.until());
        List<Piece> pieces = new ArrayList<>();
        for (Bytes cut : cuts(read, needsOrder)) {
            List<KeyRange> lower = KeyRanges.before(rest, cut);
            List<KeyRange> upper = KeyRanges.from(rest, cut);
            pieces.add(new Piece(request.backward() ? upper : lower));
            rest = request.backward() ? lower : upper;
        }
        pieces.add(new Piece(rest));
        pieces.removeIf(piece -> piece.ranges.isEmpty());
        return pieces;
    }

    /// Pieces that take turns divide a shard only while there are too few to fill the window.
    private List<Bytes> cuts(PartRead read, boolean needsOrder) {
        if (!readsAhead()) return List.of();
        int room =
                request.openParts()
                        - 1
                        - (needsOrder ? 0 : queue.size() + read.shardStarts().size());
        return Stream.concat(
                        read.cuts().stream().limit(Math.max(0, room)), read.shardStarts().stream())
                .toList();
    }
}
