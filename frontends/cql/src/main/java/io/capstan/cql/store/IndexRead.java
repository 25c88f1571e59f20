package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.memory.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Reads the rows that the entries of one term point to, and shows those that still have the term.
///
/// It deletes an entry only if the row shows a later write in its place. An entry whose cell is
/// simply not there stays: the write of the row may be on its way.
final class IndexRead {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    /// The most entries in a page; their rows are read at the same time.
    private static final int MAX_ENTRIES = 64;

    /// The first page has fewer, and the next ones as many as make about so many bytes of rows.
    private static final int FIRST_ENTRIES = 16;

    private static final int PAGE_BYTES = 4 << 20;

    /// An entry, and its row with the head once they are read.
    private static final class Candidate {
        final Bytes entryKey;
        final Cells entry;
        final Bytes key;
        final List<Row> rows = new ArrayList<>(2);

        Candidate(Row row, Cells entry) {
            entryKey = row.key();
            this.entry = entry;
            key = CellKeys.clusteringOf(entryKey);
        }

        Cells cellsOf(Bytes wanted) {
            for (Row row : rows) if (row.key().equals(wanted)) return Cells.decode(row.value());
            return Cells.NONE;
        }
    }

    private final TableRequests requests;
    private final RowQuery.Indexed query;
    private final Level level;
    private final RowAssembler rows;
    private final Promise<Nothing> done = new Promise<>();
    private final Bytes termHead;
    private final KeyRange keys;
    private final long nowSeconds;
    private final ArrayDeque<Slice> slices = new ArrayDeque<>();
    private final ArrayDeque<Candidate> candidates = new ArrayDeque<>();
    private final List<Mutation.Put> outdated = new ArrayList<>();

    /// The partition whose rows were all shown because of a static cell.
    private Bytes expanded = Bytes.EMPTY;

    private int limit;

    private final MemoryAccount memory;

    IndexRead(
            TableRequests requests,
            RowQuery.Indexed query,
            Level level,
            int expectedRows,
            RowAssembler rows) {
        this.requests = requests;
        this.query = query;
        this.level = level;
        this.rows = rows;
        memory = requests.node().memory().openAccount();
        done.always(memory::close);
        termHead = IndexEntries.headOf(query.term());
        keys = query.range().keys();
        nowSeconds = requests.nowSeconds();
        limit = Math.clamp(expectedRows, 1, FIRST_ENTRIES);
    }

    Promise<Nothing> start() {
        RowQuery.Position after = query.range().after();
        Bytes from = keys.from();
        if (after != null) {
            Bytes head = RowWrite.headOf(after.partitionKey());
            Bytes clustering = query.table().clustered() ? after.clustering() : null;
            if (clustering != null && keys.contains(head)) slices.add(Slice.of(head));
            Bytes next =
                    clustering == null ? head.prefixEnd() : head.concat(clustering).concat(ZERO);
            if (next.compareTo(from) > 0) from = next;
        }
        if (keys.contains(from)) slices.add(new Slice(from, keys.until()));
        advance();
        return done;
    }

    private void advance() {
        while (!rows.isStopped() && !candidates.isEmpty()) if (!show(candidates.remove())) return;
        memory.release(memory.heldBytes());
        deleteOutdated();
        if (rows.isStopped() || slices.isEmpty()) done.complete(Nothing.NOTHING);
        else
            requests.table(query.index().name())
                    .whenDone(
                            done.guard(index -> fetchEntries(index, slices.remove())), done::fail);
    }

    private void fetchEntries(TableEntry index, Slice slice) {
        requests.read(
                        index,
                        termHead,
                        new Query.Slice(termHead, slice.from(), slice.until(), limit, false),
                        level)
                .whenDone(
                        done.guard(page -> {
                            if (!page.continuation().isEmpty()) {
                                Slice rest =
                                        new Slice(
                                                CellKeys.clusteringOf(page.continuation())
                                                        .concat(ZERO),
                                                slice.until());
                                if (!rest.isEmpty()) slices.addFirst(rest);
                            }
                            limit = Math.min(MAX_ENTRIES, PartitionRead.larger(limit));
                            for (Row row : page.rows()) {
                                Candidate candidate =
                                        new Candidate(
                                                row, Cells.decode(row.value()).live(nowSeconds));
                                if (!candidate.entry.isEmpty() && CellKeys.isKey(candidate.key))
                                    candidates.add(candidate);
                            }
                            requests.table(query.table().name())
                                    .whenDone(done.guard(this::fetchRows), done::fail);
                        }),
                        done::fail);
    }

    private void fetchRows(TableEntry table) {
        Promise.all(
                        candidates,
                        each ->
                                fetch(
                                        table,
                                        each,
                                        CellKeys.isHead(each.key)
                                                ? List.of(each.key)
                                                : List.of(CellKeys.headOf(each.key), each.key)))
                .whenDone(done.guard(_ -> advance()), done::fail);
    }

    private Promise<Nothing> fetch(TableEntry table, Candidate candidate, List<Bytes> wanted) {
        return requests.read(table, candidate.key, new Query.Get(wanted), level)
                .then(page -> {
                    long bytes =
                            1 + page.rows().stream().mapToLong(row -> row.value().length()).sum();
                    limit = Math.clamp(PAGE_BYTES / bytes, 1, limit);
                    if (!memory.tryTake(bytes)) return StoreFailure.of(TableRequests.NO_MEMORY);
                    candidate.rows.addAll(page.rows());
                    return page.continuation().isEmpty()
                            ? Promise.done()
                            : fetch(table, candidate, List.of(candidate.key));
                });
    }

    /// Returns false if it goes on later, after reading a whole partition.
    private boolean show(Candidate candidate) {
        Bytes key = candidate.key;
        Cells cells = candidate.cellsOf(key);
        Cell range =
                CellKeys.isHead(key)
                        ? null
                        : candidate
                                .cellsOf(CellKeys.headOf(key))
                                .deletionOfRow(CellKeys.clusteringOf(key));
        if (range != null) cells = cells.merge(Cells.of(Cell.rowDeletion(range.timestamp())));
        noteOutdated(candidate, cells);
        boolean hasTerm =
                cells.live(nowSeconds).all().stream().anyMatch(cell -> hasTerm(key, cell));
        if (!hasTerm || CellKeys.headOf(key).equals(expanded)) return true;
        if (!CellKeys.isHead(key) || !query.table().clustered()) {
            candidate.rows.forEach(rows::add);
            return true;
        }
        expand(key);
        return false;
    }

    private boolean hasTerm(Bytes key, Cell cell) {
        return Objects.equals(query.term(), IndexEntries.termOf(query.index(), key, cell));
    }

    private void expand(Bytes head) {
        expanded = head;
        Bytes partitionKey = CellKeys.partitionKeyOf(head);
        RowQuery.Position after = query.range().after();
        Bytes resumed =
                after != null && after.partitionKey().equals(partitionKey)
                        ? after.clustering()
                        : null;
        new PartitionRead(
                        requests,
                        new RowQuery.Partition(
                                query.table(), partitionKey, List.of(Slice.ALL), false, resumed),
                        level,
                        limit,
                        rows)
                .start()
                .whenDone(done.guard(_ -> advance()), done::fail);
    }

    private void noteOutdated(Candidate candidate, Cells cells) {
        List<Cell> tombstones = new ArrayList<>();
        Cells deletions =
                Cells.of(
                        cells.all().stream()
                                .filter(cell ->
                                        cell.kind() == Cell.Kind.ROW_DELETION
                                                || cell.kind() == Cell.Kind.COLUMN_DELETION)
                                .toList());
        for (Cell entry : candidate.entry.all()) {
            Cell written = IndexEntries.inRow(entry);
            Cell held = cells.find(written.column(), written.element());
            boolean isReplaced =
                    held != null
                            && held.timestamp() > entry.timestamp()
                            && !(held.isLive(nowSeconds) && hasTerm(candidate.key, held));
            boolean isDeleted =
                    held == null && !deletions.merge(Cells.of(written)).contains(written);
            if (isReplaced || isDeleted)
                tombstones.add(Cell.tombstone(entry.column(), entry.element(), entry.timestamp()));
        }
        if (tombstones.isEmpty()) return;
        // Later reads delete what one put cannot hold.
        Bytes part = Cells.of(tombstones).encodeInParts(RequestLimits.MAX_VALUE_BYTES).getFirst();
        outdated.add(new Mutation.Put(candidate.entryKey, part));
    }

    private void deleteOutdated() {
        if (outdated.isEmpty()) return;
        List<RowWrite> writes = new ArrayList<>();
        RowWrite.addInParts(
                query.index().name(), RowWrite.Role.INDEX_ENTRIES, List.copyOf(outdated), writes);
        outdated.clear();
        new RowWriter(requests)
                .write(writes, Level.ONE, StoreOutcome.Step.SIMPLE)
                .whenDone(_ -> {}, StoreFailure.class, _ -> {});
    }
}
