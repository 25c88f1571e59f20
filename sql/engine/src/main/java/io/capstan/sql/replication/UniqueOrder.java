package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.replication.PendingChange.Row;
import io.capstan.sql.replication.PendingChange.Step;
import io.capstan.sql.spill.EntrySorter;
import io.capstan.sql.store.KvPage;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Orders those changes of one commit that could meet in a unique index, so that a subscriber can
/// apply them one by one. It sorts on disk if they are many.
///
/// An update that takes a value follows the update that releases it. Where that is impossible, as
/// in a swap, one update is **split** into a deletion before all and an insert after all.
/// [Transient rows][TransientRow] come between the deletions and the updates.
///
/// Invariant: the result depends only on the changes and their catalogs, and not on the memory.
final class UniqueOrder {
    /// What a change does to a value of a unique index, or to the key of a row. The claims of one
    /// value are read in this order.
    private enum Claim {
        /// The row with this key is older than the commit.
        EXISTED,
        TRANSIENT_KEY,
        TRANSIENT_VALUE,
        TAKE,
        RELEASE,
        KEEP
    }

    /// What can be decided for a change besides its place among the updates, which is positive.
    private static final long SPLIT = -1;

    private static final long DROPPED = -2;

    private static final long DELETIONS = 0;
    private static final long TRANSIENT_ROWS = 1;
    private static final long FIRST_UPDATES = 2;
    private static final long INSERTS = Long.MAX_VALUE;

    private static final Claim[] CLAIMS = Claim.values();
    private static final Bytes OF_ROW_KEY = new WireWriter().i32(0).take();

    private final HybridTime time;
    private final PublishedSchema before;
    private final PublishedSchema after;
    private final StreamSession session;
    private final MemoryBudget memory;
    private final EntrySorter claims;

    /// By the number of a change: the decisions about it, and then the change.
    private final EntrySorter numbered;

    private final TransientRow.Reader pieces = new TransientRow.Reader();
    private long count;
    private final Set<Integer> withTransientRows = new TreeSet<>();

    UniqueOrder(
            HybridTime time,
            PublishedSchema before,
            PublishedSchema after,
            StreamSession session,
            MemoryBudget owner) {
        this.time = time;
        this.before = before;
        this.after = after;
        this.session = session;
        memory = owner.newShare();
        claims = new EntrySorter(memory);
        numbered = new EntrySorter(memory);
    }

    /// Takes the changes in the order of their steps, up to the inserts.
    void add(PendingChange change) {
        if (change.step() == Step.TRANSIENT) {
            pieces.add(Objects.requireNonNull(change.after()).key()).ifPresent(this::addTransient);
            return;
        }
        if (!withTransientRows.isEmpty())
            claim(OF_ROW_KEY.concat(Objects.requireNonNull(change.before()).key()), Claim.EXISTED);
        if (change.step() != Step.DELETE) claimValues(change);
        number(change);
    }

    private void addTransient(TransientRow found) {
        StreamedTable table = after.tableOf(found.key());
        if (table == null) return;
        withTransientRows.add(table.stored().oid());
        var row = new Row(found.key(), found.value());
        claim(OF_ROW_KEY.concat(row.key()), Claim.TRANSIENT_KEY);
        for (Bytes value : table.unique().valuesOf(row, time)) claim(value, Claim.TRANSIENT_VALUE);
        number(new PendingChange(time, Step.TRANSIENT, table.stored().oid(), null, row, false));
    }

    private void claimValues(PendingChange update) {
        UniqueIndexes now = after.storedAs(update.tableOid()).orElseThrow().unique();
        UniqueIndexes earlier =
                update.isBeforeReplaced()
                        ? before.storedAs(update.tableOid()).orElseThrow().unique()
                        : now;
        Row old = Objects.requireNonNull(update.before());
        Row current = Objects.requireNonNull(update.after());
        if ((withTransientRows.contains(update.tableOid()) && now.haveUnknownValues())
                || (update.step() == Step.UPDATE_UNIQUE
                        && now.hasUnknownChange(earlier, old, current, time))) {
            decide(count, SPLIT);
            return;
        }
        List<Bytes> had = earlier.valuesOf(old, time.previous());
        List<Bytes> has = now.valuesOf(current, time);
        List<Bytes> kept =
                had.stream()
                        .filter(value ->
                                has.contains(value)
                                        && !now.movesWithin(value, earlier, old, current, time))
                        .toList();
        for (Bytes value : had) claim(value, kept.contains(value) ? Claim.KEEP : Claim.RELEASE);
        for (Bytes value : has) if (!kept.contains(value)) claim(value, Claim.TAKE);
    }

    @SuppressWarnings(
            "EnumOrdinal") // the claims are sorted in their order, and no entry outlasts its commit
    private void claim(Bytes value, Claim claim) {
        add(claims, new WireWriter().bytes(value).u8(claim.ordinal()).i64(count), Bytes.EMPTY);
    }

    private void number(PendingChange change) {
        add(numbered, new WireWriter().i64(count++).bool(true), change.encodeWhole());
    }

    private void decide(long number, long decision) {
        add(numbered, new WireWriter().i64(number).bool(false), Bytes.ofLong(decision));
    }

    private static void add(EntrySorter sorter, WireWriter key, Bytes value) {
        sorter.addAll(List.of(new KvPage.Entry(key.take(), value)));
    }

    /// Call it once. Gives the changes, and then null.
    Supplier<@Nullable PendingChange> ordered() {
        Handovers handovers = new Handovers(memory, number -> decide(number, SPLIT));
        matchClaims(handovers);
        handovers.order((number, place) -> decide(number, FIRST_UPDATES + place));
        EntrySorter.Cursor placed = place();
        return () -> {
            KvPage.Entry entry = placed.next();
            if (entry != null) return PendingChange.decodeWhole(entry.value());
            memory.releaseAll();
            return null;
        };
    }

    private void matchClaims(Handovers handovers) {
        EntrySorter.Cursor sorted = claims.sorted();
        KvPage.Entry entry = sorted.next();
        while (entry != null) {
            Bytes value = new WireReader(entry.key()).bytes();
            var claimants = new Claimants(handovers);
            for (; entry != null; entry = sorted.next()) {
                session.check();
                var key = new WireReader(entry.key());
                if (!key.bytes().equals(value)) break;
                claimants.add(CLAIMS[key.u8()], key.i64());
            }
        }
    }

    /// Of one value. Only that of an exclusion constraint can have several takers.
    private final class Claimants {
        private final Handovers handovers;
        private boolean hasExisted;
        private boolean isInTransientRow;
        private long takers;
        private long taker;

        Claimants(Handovers handovers) {
            this.handovers = handovers;
        }

        void add(Claim claim, long number) {
            switch (claim) {
                case EXISTED -> hasExisted = true;
                case TRANSIENT_KEY -> {
                    // The writer cannot tell a row that it has inserted from one that it has
                    // updated.
                    if (hasExisted) decide(number, DROPPED);
                }
                case TRANSIENT_VALUE -> isInTransientRow = true;
                case TAKE -> {
                    takers++;
                    taker = number;
                }
                case RELEASE -> {
                    if (isInTransientRow || takers > 1) decide(number, SPLIT);
                    else if (takers == 1 && taker != number) handovers.add(number, taker);
                }
                case KEEP -> {
                    if (isInTransientRow) decide(number, SPLIT);
                }
            }
        }
    }

    private EntrySorter.Cursor place() {
        var placed = new EntrySorter(memory);
        EntrySorter.Cursor sorted = numbered.sorted();
        long decision = Long.MAX_VALUE;
        for (KvPage.Entry entry = sorted.next(); entry != null; entry = sorted.next()) {
            session.check();
            if (entry.key().at(Long.BYTES) == 0) {
                decision = Math.min(decision, entry.value().longAt(0));
                continue;
            }
            if (decision != DROPPED)
                place(
                        PendingChange.decodeWhole(entry.value()),
                        entry.key().longAt(0),
                        decision == Long.MAX_VALUE ? FIRST_UPDATES : decision,
                        placed);
            decision = Long.MAX_VALUE;
        }
        return placed.sorted();
    }

    private void place(PendingChange change, long number, long decision, EntrySorter placed) {
        if (change.step() == Step.DELETE) place(DELETIONS, number, change, placed);
        else if (change.step() == Step.TRANSIENT) place(TRANSIENT_ROWS, number, change, placed);
        // A single update meets no other change, whatever its values are.
        else if (decision != SPLIT || count == 1)
            place(Math.max(decision, FIRST_UPDATES), number, change, placed);
        else {
            place(DELETIONS, number, change.deletion(), placed);
            place(INSERTS, number, change.insert(), placed);
        }
    }

    private static void place(long place, long number, PendingChange change, EntrySorter placed) {
        add(placed, new WireWriter().i64(place).i64(number), change.encodeWhole());
    }
}
