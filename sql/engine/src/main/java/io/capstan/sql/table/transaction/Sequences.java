package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.format.Feature;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.layout.SequenceGaps;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvTransaction;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The sequences as one session uses them. Values are reserved in separate transactions, so a
/// rollback never returns a value and sessions do not wait for each other's commits.
///
/// A single value comes from [SequenceTickets]. Every other reservation waits for a commit, which
/// the sessions of a node share. A statement that needs many values therefore reserves growing
/// blocks, and returns the unused rest at its end unless another session has reserved since.
/// [LocalSequences] and those with [NodeCaches] take their values from the node instead.
public final class Sequences {
    private static final int GROWTH = 32;
    private static final int MAX_STATEMENT_BLOCK = 8192;

    /// A block takes at most this share of the values that are left.
    private static final int SHARE_OF_LEFT = 64;

    /// After [#endBlocks], a statement draws so many values singly. Returning a block costs a
    /// commit.
    private static final int SINGLE_VALUES = 64;

    private static final long RETURN_LOCK_TIMEOUT_MILLIS = 50;

    /// The `count` values from `first`.
    record Block(SequenceDefinition sequence, long first, long count) {
        long last() {
            return first + (count - 1) * sequence.options().increment();
        }

        Block rest() {
            return withoutFirst(1);
        }

        Block withoutFirst(long values) {
            return new Block(
                    sequence, first + values * sequence.options().increment(), count - values);
        }
    }

    /// Whose commits a statement has seen: those up to this version, and those before its locks so
    /// far.
    private record Moment(long locksTaken, long version) {
        static Moment of(Database database, @Nullable SqlTransaction open) {
            return new Moment(
                    database.locksTaken(),
                    open == null
                            ? 0
                            : Math.max(
                                    open.store().exportSnapshot(),
                                    open.store().locks().newestLockedVersion()));
        }

        boolean isLatest(Database database, @Nullable SqlTransaction open) {
            return locksTaken == database.locksTaken()
                    && (open == null || open.store().locks().newestLockedVersion() <= version);
        }
    }

    /// Gives the values of a tentative transaction, or of its replay.
    public interface Source {
        long next(SequenceDefinition sequence, LongSupplier ordinary);
    }

    private @Nullable Source source;
    private final Database database;
    private final SequenceBlocks ofNode;
    private final SequenceTickets tickets;
    private final Map<Integer, Block> reserved = new LinkedHashMap<>();
    private final Map<Integer, Long> blockSizeInStatement = new LinkedHashMap<>();
    private CurrentValues current = CurrentValues.NONE;

    private int singleValuesLeft;

    /// How many values the statement has taken from [NodeCaches] on a thread.
    private long cachedValuesTaken;

    /// Null unless the statement has reserved values ahead.
    private @Nullable Moment blocksSince;

    private final Supplier<@Nullable SqlTransaction> started;
    private final Runnable afterReplacement;
    private final CounterRows counters;

    /// The newest definitions for the counters that the statement has found replaced.
    private final Map<Integer, SequenceDefinition> successors = new LinkedHashMap<>();

    /// `afterReplacement` runs when a statement has found that a sequence has another counter now.
    public Sequences(
            Database database,
            SequenceBlocks ofNode,
            Supplier<@Nullable SqlTransaction> started,
            Runnable afterReplacement) {
        this.afterReplacement = afterReplacement;
        this.ofNode = ofNode;
        this.database = database;
        this.started = started;
        counters = new CounterRows(database, this::isCommitted);
        tickets = new SequenceTickets(counters);
    }

    private boolean isCommitted(SequenceDefinition sequence) {
        SqlTransaction open = started.get();
        return open == null
                || successors.containsValue(sequence)
                || CounterRows.hasCounter(open.schema().committed(), sequence);
    }

    /// Sequences belong to no snapshot, so the work gets the newest definition if the counter is
    /// gone.
    private <T> T withCurrent(SequenceDefinition known, Function<SequenceDefinition, T> work) {
        SqlTransaction open = started.get();
        if (open != null) open.schema().unlockCounter(known);
        while (true) {
            try {
                return work.apply(
                        successors.isEmpty()
                                ? known
                                : successors.getOrDefault(known.counterId(), known));
            } catch (CounterRows.Replaced _) {
                // A statement that must start again would waste the value.
                if (open != null) afterReplacement.run();
                if (!(database.cachedCatalog().entry(known.oid()).orElse(null)
                                instanceof SequenceDefinition now)
                        || now.counterId() == known.counterId()) throw SchemaChange.conflict();
                successors.put(known.counterId(), now);
                database.waitLimit().check();
            }
        }
    }

    /// For ALTER SEQUENCE: others wait for its transaction, and the returned definition has a
    /// counter of its own, so that a rollback also undoes a `setval`.
    public SequenceDefinition replaceCounter(SequenceDefinition old, SequenceDefinition altered) {
        if (SchemaDefinition.isTemporary(old.oid())) {
            if (altered.counterId() != old.counterId()) return altered;
            SequenceDefinition copy = altered.restarted(database.newId(), read(old).lastValue());
            database.temporary().setCounter(copy, read(old));
            return copy;
        }
        if (!database.allows(Feature.CURRENT_SQL_RULES)) return altered;
        SchemaChange change = Objects.requireNonNull(started.get()).schema().change();
        returnBlocks();
        SequenceCounter last =
                isCommitted(old) ? tickets.takeRest(old, change.lockCounter(old)) : read(old);
        if (altered.counterId() != old.counterId()) return altered;
        SequenceDefinition copy = altered.restarted(database.newId(), last.lastValue());
        if (last.called()) database.runSeparately(separate -> write(separate, copy, last));
        return copy;
    }

    /// Call it when the statement gets a new snapshot or lock. It may then follow a transaction
    /// that has drawn later values than its blocks have.
    public void endBlocks() {
        returnBlocks();
        singleValuesLeft = SINGLE_VALUES;
    }

    /// Whether its values need no other node.
    public boolean isLocal(SequenceDefinition sequence) {
        return ofNode.serve(database, sequence);
    }

    public long nextValue(SequenceDefinition sequence) {
        return use(sequence, draw(sequence, null));
    }

    /// The first half of [#nextValue]. With the statement's `open` transaction it can be suspended.
    public long draw(SequenceDefinition known, @Nullable KvTransaction open) {
        return source == null || SchemaDefinition.isTemporary(known.oid())
                ? drawOrdinary(known, open)
                : source.next(known, () -> drawOrdinary(known, open));
    }

    /// Null returns to the sequences' own counters.
    public void drawBy(@Nullable Source other) {
        source = other;
    }

    private long drawOrdinary(SequenceDefinition known, @Nullable KvTransaction open) {
        return withCurrent(known, sequence -> drawOutsideGaps(sequence, open));
    }

    /// A block that a node holds may reach into the gaps, so it may take many values to leave them.
    private long drawOutsideGaps(SequenceDefinition sequence, @Nullable KvTransaction open) {
        long value = drawCurrent(sequence, open);
        if (!OnPartition.hasSides(database.cachedCatalog())
                || SchemaDefinition.isTemporary(sequence.oid())) return value;
        var gaps = new SequenceGaps(sequence.options());
        OptionalLong passed = OptionalLong.empty();
        for (OptionalLong end = gaps.endAround(value);
                end.isPresent();
                end = gaps.endAround(value)) {
            database.waitLimit().requireThread();
            database.waitLimit().check();
            if (!end.equals(passed) && !isLocal(sequence))
                movePast(counters, sequence, end.getAsLong());
            passed = end;
            reserved.remove(sequence.oid());
            value = drawCurrent(sequence, open);
        }
        return value;
    }

    /// Afterwards the counter gives only later values than this one.
    public static void movePast(Database database, SequenceDefinition sequence, long value) {
        if (value < sequence.options().min() || value > sequence.options().max()) return;
        try {
            movePast(new CounterRows(database, _ -> true), sequence, value);
        } catch (CounterRows.Replaced _) {
            throw SchemaChange.conflict();
        }
    }

    private static void movePast(CounterRows counters, SequenceDefinition sequence, long value) {
        var _ =
                counters.update(
                        sequence,
                        stored -> {
                            SequenceCounter counter = SequenceCounter.decode(sequence, stored);
                            int order =
                                    sequence.options().increment() > 0
                                            ? Long.compare(counter.lastValue(), value)
                                            : Long.compare(value, counter.lastValue());
                            return order > 0 || (order == 0 && counter.called())
                                    ? Objects.requireNonNullElseGet(stored, counter::encode)
                                    : new SequenceCounter(value, true).encode();
                        });
    }

    private long drawCurrent(SequenceDefinition sequence, @Nullable KvTransaction open) {
        boolean isLocal = isLocal(sequence);
        if (isLocal || SchemaDefinition.isTemporary(sequence.oid()))
            database.waitLimit().requireThread();
        if (isLocal) return ofNode.nextValue(database, sequence);
        if (!isCachedByNodes(sequence)) return nextOfSession(sequence, open);
        if (!database.waitLimit().maySuspend()) cachedValuesTaken++;
        return ofNode.caches()
                .nextValue(counters, sequence, Math.min(cachedValuesTaken, MAX_STATEMENT_BLOCK));
    }

    /// Only one session knows a temporary sequence, or a counter that is not committed.
    private boolean isCachedByNodes(SequenceDefinition sequence) {
        return sequence.options().isCachedByNodes()
                && !SchemaDefinition.isTemporary(sequence.oid())
                && isCommitted(sequence);
    }

    /// Makes the value that of `currval`, and returns it.
    public long use(SequenceDefinition sequence, long value) {
        current = current.with(sequence.oid(), value, sequence.oid());
        return value;
    }

    private long nextOfSession(SequenceDefinition sequence, @Nullable KvTransaction open) {
        if (blocksSince != null && !blocksSince.isLatest(database, started.get())) endBlocks();
        Block block = reserved.get(sequence.oid());
        if (block == null || block.count() == 0 || !block.sequence().equals(sequence)) {
            long size = block == null ? 1 : sizeAfter(block);
            if (size > 1 && blocksSince == null) blocksSince = Moment.of(database, started.get());
            block = reserve(sequence, Math.max(size, sequence.options().cache()), open);
            blockSizeInStatement.put(sequence.oid(), size);
        }
        Invariant.check(
                block.count() > 0
                        && block.first() >= sequence.options().min()
                        && block.first() <= sequence.options().max(),
                "a value outside its sequence");
        reserved.put(sequence.oid(), block.rest());

        return block.first();
    }

    private long sizeAfter(Block used) {
        long wanted = blockSizeInStatement.getOrDefault(used.sequence().oid(), 0L) * GROWTH;
        if (wanted == 0) return 1;
        if (singleValuesLeft > 0) {
            singleValuesLeft--;
            return 1;
        }
        long left =
                SequenceCounter.valuesAfter(
                        used.last(), used.sequence().options(), wanted * SHARE_OF_LEFT);
        return Math.clamp(left / SHARE_OF_LEFT, 1, MAX_STATEMENT_BLOCK);
    }

    public long currentValue(SequenceDefinition sequence) {
        Long value = current.of(sequence.oid());
        if (value != null) return value;
        throw SqlErrors.of(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "currval of sequence \"%s\" is not yet defined in this session",
                sequence.name());
    }

    /// That of [#lastValue].
    public int lastUsedOid() {
        return current.lastOid;
    }

    public CurrentValues current() {
        return current;
    }

    public void restore(CurrentValues earlier) {
        current = earlier;
    }

    public long lastValue(SqlCatalog catalog) {
        Long value = current.of(current.lastOid);
        if (value != null && catalog.entry(current.lastOid).isPresent()) return value;
        throw new SqlException(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "lastval is not yet defined in this session");
    }

    /// Returns what it means for other nodes.
    public Set<LocalSequences.Change> set(SequenceDefinition sequence, SequenceCounter counter) {
        SequenceDefinition.Options options = sequence.options();
        if (counter.lastValue() < options.min() || counter.lastValue() > options.max()) {
            throw SqlErrors.of(
                    SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                    "setval: value %s is out of bounds for sequence \"%s\" (%s..%s)",
                    counter.lastValue(),
                    sequence.name(),
                    options.min(),
                    options.max());
        }
        reserved.remove(sequence.oid());
        Set<LocalSequences.Change> changes = EnumSet.noneOf(LocalSequences.Change.class);
        if (SchemaDefinition.isTemporary(sequence.oid()))
            database.temporary().setCounter(sequence, counter);
        else if (isCachedByNodes(withCurrent(sequence, now -> overwrite(now, counter))))
            changes.add(LocalSequences.Change.VOIDS_CACHES);
        if (isLocal(sequence)) changes.add(LocalSequences.Change.VOIDS_VALUES);
        ofNode.discard(database, sequence);
        if (counter.called())
            current = current.with(sequence.oid(), counter.lastValue(), current.lastOid);
        return changes;
    }

    private SequenceDefinition overwrite(SequenceDefinition sequence, SequenceCounter counter) {
        var _ = counters.updateAlone(sequence, _ -> counter.encode());
        return sequence;
    }

    public SequenceCounter read(SequenceDefinition sequence) {
        if (SchemaDefinition.isTemporary(sequence.oid()))
            return database.temporary().counter(sequence);
        return withCurrent(
                sequence,
                now ->
                        tickets.used(
                                now,
                                database.computeSeparately(
                                                separate -> {
                                                    Bytes stored =
                                                            separate.get(
                                                                    database.keyspace(), key(now));
                                                    if (stored == null)
                                                        counters.requireCurrent(now, separate);
                                                    return Optional.ofNullable(stored);
                                                })
                                        .orElse(null)));
    }

    /// The last reserved value of each sequence that has given out any, by oid.
    public Map<Integer, Long> lastValues(List<SequenceDefinition> sequences) {
        List<Bytes> keys = sequences.stream().map(Sequences::key).toList();
        Map<Integer, Long> values = new LinkedHashMap<>();
        if (keys.isEmpty()) return values;
        List<@Nullable Bytes> stored =
                database.computeSeparately(separate -> separate.getAll(database.keyspace(), keys));
        SqlCatalog newest = database.computeSeparately(database::readCatalog);
        for (int i = 0; i < keys.size(); i++) {
            int oid = sequences.get(i).oid();
            boolean isReplaced =
                    newest.entry(oid).isPresent()
                            && !CounterRows.hasCounter(newest, sequences.get(i));
            SequenceCounter counter =
                    SchemaDefinition.isTemporary(oid) || isReplaced
                            ? read(sequences.get(i))
                            : tickets.used(sequences.get(i), stored.get(i));
            if (counter.called()) values.put(oid, counter.lastValue());
        }
        return values;
    }

    /// Whether [#endStatement] has something to do.
    public boolean isInStatement() {
        return !blockSizeInStatement.isEmpty();
    }

    /// Returns what the statement reserved beyond the `CACHE` of each sequence.
    public void endStatement() {
        tickets.endStatement();
        successors.clear();
        singleValuesLeft = 0;
        cachedValuesTaken = 0;
        returnBlocks();
    }

    /// For a statement that starts again, perhaps after a wait for somebody who has called
    /// `setval`.
    public void returnBlocks() {
        if (blockSizeInStatement.isEmpty()) return;
        blocksSince = null;
        blockSizeInStatement.forEach((oid, size) -> {
            Block unused = reserved.get(oid);
            if (unused == null
                    || unused.count() == 0
                    || size <= unused.sequence().options().cache()) return;
            reserved.remove(oid);
            database.trySeparately(
                    RETURN_LOCK_TIMEOUT_MILLIS, separate -> giveBack(separate, unused));
        });
        blockSizeInStatement.clear();
    }

    public void refillNode() {
        ofNode.caches().suspend(database.name());
        ofNode.refill(database);
    }

    /// `DISCARD SEQUENCES`.
    public void forget() {
        reserved.clear();
        current = CurrentValues.NONE;
    }

    private Block reserve(SequenceDefinition sequence, long wanted, @Nullable KvTransaction open) {
        if (SchemaDefinition.isTemporary(sequence.oid())) {
            Block one = blockAfter(sequence, read(sequence), 1);
            database.temporary().setCounter(sequence, new SequenceCounter(one.first(), true));
            return one;
        }
        OptionalLong single = wanted == 1 ? tickets.next(sequence, open) : OptionalLong.empty();
        if (single.isPresent()) return new Block(sequence, single.getAsLong(), 1);
        database.waitLimit().requireThread();
        tickets.returnUnused(sequence);
        Bytes before =
                counters.update(
                        sequence,
                        stored ->
                                advance(sequence, SequenceCounter.decode(sequence, stored), wanted)
                                        .encode());
        return blockAfter(sequence, SequenceCounter.decode(sequence, before), wanted);
    }

    static SequenceCounter advance(
            SequenceDefinition sequence, SequenceCounter counter, long wanted) {
        return counter.isExhausted(sequence.options())
                ? counter
                : new SequenceCounter(blockAfter(sequence, counter, wanted).last(), true);
    }

    static Block blockAfter(SequenceDefinition sequence, SequenceCounter counter, long wanted) {
        long first = counter.nextValue(sequence);
        return new Block(
                sequence,
                first,
                1 + SequenceCounter.valuesAfter(first, sequence.options(), wanted - 1));
    }

    private void giveBack(KvTransaction transaction, Block unused) {
        SequenceDefinition sequence = unused.sequence();
        if (!lock(transaction, sequence).equals(new SequenceCounter(unused.last(), true))) return;
        write(
                transaction,
                sequence,
                new SequenceCounter(unused.first() - sequence.options().increment(), true));
    }

    private SequenceCounter lock(KvTransaction transaction, SequenceDefinition sequence) {
        return SequenceCounter.decode(
                sequence,
                transaction.lock(
                        database.keyspace(), key(sequence), KvTransaction.LockMode.EXCLUSIVE));
    }

    private void write(
            KvTransaction transaction, SequenceDefinition sequence, SequenceCounter counter) {
        transaction.put(database.keyspace(), key(sequence), counter.encode());
    }

    static Bytes key(SequenceDefinition sequence) {
        return StorageKeys.sequenceCounter(sequence.counterId());
    }
}
