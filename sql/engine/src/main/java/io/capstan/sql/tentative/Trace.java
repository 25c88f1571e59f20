package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.UndoLog;
import io.capstan.sql.table.write.CheckedKeys;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.tentative.CellKinds.SetNumber;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects what one transaction does. On a side that becomes its [TentativeTransaction]. In the
/// replay the same collection is compared with that record, so the two cannot differ in what they
/// notice.
///
/// Invariant: whatever it cannot record is an obstacle, and a transaction with an obstacle has no
/// record, so it can commit no write.
public final class Trace {
    /// A transaction whose record would be larger can only read.
    static final long MAX_BYTES = 16 << 20;

    private static final int DRAW_BYTES = 24;

    private final UndoLog undo;
    private final List<StatementTrace> statements = new ArrayList<>();
    private final List<ChangedRow> changes = new ArrayList<>();

    private final SortedSet<Long> lockedKeys = new TreeSet<>();

    /// The keys of the rows that it has updated, and of those that it has inserted, deleted or
    /// given another unique key.
    private final Set<Bytes> updatedRows = new TreeSet<>();

    private final Set<Bytes> claimedRows = new TreeSet<>();

    /// By row, the numbers that SET has given it. They wait here while its BEFORE triggers run.
    private final Map<Bytes, Map<String, SetNumber>> setNumbers = new TreeMap<>();

    /// In a replay, the cells of the side's updates and deletions, by [ChangedRows#cell].
    private final Map<Bytes, List<Cell>> ofSide = new TreeMap<>();

    private BiPredicate<Bytes, String> isDispensable = (_, _) -> false;
    private @Nullable StatementTrace running;
    private @Nullable Step expected;
    private @Nullable String obstacle;
    private long bytes;
    private boolean isCommitting;
    private boolean hasTriedToWrite;
    private boolean hasCalledRoutine;
    private boolean hasMetSide;
    private boolean hasEnded;
    private boolean hasLockedRows;

    public Trace(UndoLog undo) {
        this.undo = undo;
    }

    public boolean isEmpty() {
        return statements.isEmpty();
    }

    /// The transaction repeats the one that made these changes. See
    /// [ReplayRules#dispensableAssignments].
    public void expect(List<ChangedRow> recorded, BiPredicate<Bytes, String> dispensable) {
        isDispensable = dispensable;
        for (ChangedRow row : recorded)
            for (Cell cell : row.cells())
                if (cell.before() != null)
                    ofSide.computeIfAbsent(
                                    ChangedRows.cell(row.key(), cell.number()),
                                    _ -> new ArrayList<>())
                            .add(cell);
    }

    /// The next statement repeats this one.
    public void expect(Step recorded) {
        expected = recorded;
    }

    public StatementTrace begin(Request request, long startMicros) {
        setNumbers.clear();
        var statement = new StatementTrace(request, startMicros, expected);
        if (hasLockedRows) statement.beStrict();
        if (fits(statement.sizeBytes())) statements.add(statement);
        return statement;
    }

    /// Begins the last step, in which deferred triggers run.
    public void beginCommit(long nowMicros) {
        enter(begin(new Request(TentativeTransaction.COMMIT, List.of(), List.of()), nowMicros));
        isCommitting = true;
    }

    /// The statement computes, until [#leave].
    public void enter(StatementTrace statement) {
        if (running != null) obstruct("a commit inside a routine or batch");
        else if (statements.isEmpty() || !statement.equals(statements.getLast()))
            obstruct("a result that is read between other statements");
        running = statement;
    }

    public void leave() {
        running = null;
    }

    /// A failure that comes from timing would not repeat, and has had no effect.
    public void fail(SqlState state) {
        if (running == null) return;
        if (!ReplayRules.isPassing(state)) running.failed(state);
        else if (!running.isReplay()) statements.remove(running);
    }

    public void beginAttempt() {
        if (running != null) running.beginAttempt();
    }

    /// `what` completes "a transaction that writes cannot have …".
    public void obstruct(String what) {
        if (obstacle == null) obstacle = what;
    }

    private boolean fits(long more) {
        bytes += more;
        if (bytes > MAX_BYTES)
            obstruct("more than " + (MAX_BYTES >> 20) + " MB of statements and rows");
        return bytes <= MAX_BYTES;
    }

    public long statementMicros(long present) {
        return running == null ? present : running.startMicros();
    }

    public Bytes draw(int source, Supplier<Bytes> fresh) {
        return running == null || !fits(DRAW_BYTES) ? fresh.get() : running.draw(source, fresh);
    }

    public Bytes sessionValue(String function, Supplier<Bytes> fresh) {
        return running == null ? fresh.get() : running.sessionValue(function, fresh);
    }

    public long drawNumber(int source, LongSupplier fresh) {
        return draw(source, () -> Bytes.ofLong(fresh.getAsLong())).longAt(0);
    }

    /// The statement has met a key that its side has changed.
    public void read(Bytes key) {
        hasMetSide |= !hasEnded;
        if (running != null) running.read(KeyHash.of(key));
    }

    /// The running statement writes, itself or in a routine.
    public void writesRows() {
        if (running != null) running.beStrict();
    }

    /// The same for FOR UPDATE or FOR SHARE. Only the application knows what such a lock guards, so
    /// all later answers count too.
    public void locksRows() {
        hasLockedRows = true;
        if (running != null) running.beStrict();
    }

    /// The order of the running statement's rows is part of its answer.
    public void ordersRows() {
        if (running != null) running.beOrdered();
    }

    /// A statement begins that may change rows.
    public void triesToWrite() {
        hasTriedToWrite = true;
    }

    /// A routine begins that may change rows.
    public void callsRoutine() {
        hasCalledRoutine = true;
    }

    /// The store's commit begins, also one inside a routine.
    public void end() {
        hasEnded = true;
    }

    public boolean commitsWrites() {
        return hasEnded && (hasTriedToWrite || (hasCalledRoutine && hasMetSide));
    }

    /// The transaction has locked such a key.
    public void locked(Bytes key) {
        if (lockedKeys.add(KeyHash.of(key))) {
            var _ = fits(Long.BYTES);
        }
    }

    /// A replay may correct `after`; see [PlainValues].
    public void assign(
            SqlCatalog catalog,
            StoredTable table,
            @Nullable Object[] before,
            @Nullable Object[] after,
            List<Integer> plain,
            Map<Integer, String> computed,
            boolean isWholeRow) {
        StatementTrace statement = running;
        if (statement == null) return;
        List<String> stamps = OnPartition.stamps(catalog, table.definition());
        var values = new PlainValues(table, stamps, before, after, plain);
        Assignment recorded = statement.nextRecorded(values.row());
        if (statement.isReplay()) values.follow(recorded, isDispensable);
        Assignment made = values.toAssignment(isWholeRow);
        Map<String, SetNumber> numbers = new TreeMap<>();
        for (int position : Stream.concat(plain.stream(), computed.keySet().stream()).toList())
            if (CellKinds.isNumber(table.definition().columns().get(position)))
                numbers.put(
                        values.name(position),
                        new SetNumber(
                                values.text(after, position), computed.getOrDefault(position, "")));
        setNumbers.put(made.row(), numbers);
        if (!fits(
                made.row().length() + 64L * made.replaced().size() + 24L * made.assigned().size()))
            return;
        Runnable remove = statement.add(made, recorded);
        // After a later ROLLBACK TO, the replay still runs this statement.
        undo.addChange(() -> {
            if (statement.equals(running)) remove.run();
        });
    }

    /// BEFORE triggers have made the update's new row from `given`. A replay corrects the stamps
    /// that they have set, unless they did just the same on the side.
    public void triggered(
            SqlCatalog catalog,
            StoredTable table,
            @Nullable Object[] before,
            @Nullable Object[] given,
            @Nullable Object[] after) {
        if (expected == null) return;
        List<String> stamps = OnPartition.stamps(catalog, table.definition());
        var values = new PlainValues(table, stamps, before, after, List.of());
        List<TableColumn> columns = table.definition().columns();
        for (int i = 0; i < columns.size(); i++) {
            if (!stamps.contains(values.name(i)) || Objects.equals(given[i], after[i])) continue;
            String old = values.text(before, i);
            String value = values.text(after, i);
            Bytes cell = ChangedRows.cell(table.keyOf(before), columns.get(i).number());
            if (ofSide.getOrDefault(cell, List.of()).stream()
                    .noneMatch(then -> old.equals(then.before()) && value.equals(then.after())))
                values.keepLaterStamp(i);
        }
    }

    public void changed(
            SqlCatalog catalog, StoredTable table, RowChange change, WriteContext context) {
        if (running == null) obstruct("this kind of statement");
        else running.beStrict();
        TableDefinition definition = table.definition();
        Bytes key = table.keyOf(Objects.requireNonNullElse(change.before(), change.result()));
        var kinds =
                new CellKinds(
                        catalog,
                        definition,
                        OnPartition.stamps(catalog, definition),
                        Objects.requireNonNullElseGet(setNumbers.remove(key), TreeMap::new));
        IntPredicate isOfSide = number -> ofSide.containsKey(ChangedRows.cell(key, number));
        ChangedRow row = ChangedRows.of(table, kinds, change, isOfSide);
        if (expected != null) row = ChangedRows.withoutUntouchedColumns(row, definition, isOfSide);
        boolean claims = row.operation() != WriteOperation.UPDATE || changesKey(definition, row);
        if (claims && expected == null) {
            WritableTable own = context.writable(definition);
            row =
                    row.withNewKeys(
                            own.newKeys(change, context),
                            new CheckedKeys(own, context).addedBy(change));
        }
        if (!fits(ChangedRows.sizeBytes(row))) return;
        if (claims) claimedRows.addAll(List.of(key, table.keyOf(change.result())));
        else updatedRows.add(key);
        changes.add(row);
        undo.addChange(changes::removeLast);
    }

    private static boolean changesKey(TableDefinition table, ChangedRow row) {
        return row.cells().stream()
                .anyMatch(cell -> cell.isChanged() && CellKinds.isUnique(table, cell.number()));
    }

    StatementTrace last() {
        return statements.getLast();
    }

    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /// The steps of a transaction whose commit is running.
    public List<Step> steps() {
        if (!isCommitting) obstruct("a commit inside a routine or batch");
        if (obstacle != null)
            throw SideStore.refusal("a transaction that writes cannot have " + obstacle);
        return statements.stream().map(StatementTrace::toStep).toList();
    }

    public List<ChangedRow> changes() {
        return List.copyOf(changes);
    }

    /// Nobody relies on a change of counters and stamps, since these are computed anew.
    public SortedSet<Long> reliedOn(Collection<Bytes> writtenKeys) {
        SortedSet<Bytes> keys = new TreeSet<>(writtenKeys);
        changes.forEach(row -> keys.remove(row.key()));
        for (ChangedRow row : changes)
            if (row.operation() != WriteOperation.UPDATE
                    || row.cells().stream().anyMatch(Cell::isReliedOn)) keys.add(row.key());
        return hashes(keys.stream());
    }

    /// The keys of the rows and index entries that it has made or removed.
    public SortedSet<Long> claimed(Collection<Bytes> writtenKeys) {
        return hashes(
                writtenKeys.stream()
                        .filter(key -> StorageKeys.kindOf(key) == 0)
                        .filter(key -> claimedRows.contains(key) || !updatedRows.contains(key)));
    }

    public SortedSet<Long> lockedKeys() {
        return lockedKeys;
    }

    private static SortedSet<Long> hashes(Stream<Bytes> keys) {
        return keys.map(KeyHash::of).collect(Collectors.toCollection(TreeSet::new));
    }
}
