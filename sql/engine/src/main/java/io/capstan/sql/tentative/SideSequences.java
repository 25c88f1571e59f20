package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.layout.SequenceGaps;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.Sequences;
import java.util.List;

/// Gives a side the values of sequences, from its own [SequenceGaps].
///
/// All sequences with one increment share the position in a gap. So no two of them give the same
/// value, and the replay can tell by a number alone that a row refers to a held one. These
/// positions outlast their episode, because a later base may lack the replay's commits.
///
/// | key in the journal | value |
/// | --- | --- |
/// | `g`, an increment, a period | how many positions of that gap are used |
/// | `s`, the oid of a sequence | its last value, until the replay has moved it past that |
public record SideSequences(Journal journal) {
    private static final Bytes GAPS = Bytes.utf8("g");
    private static final Bytes LAST_VALUES = Bytes.utf8("s");

    /// `atBase` is the sequence's counter.
    public long next(SequenceDefinition sequence, SequenceCounter atBase) {
        var gaps = new SequenceGaps(sequence.options());
        long ordinary = atBase.nextValue(sequence);
        Bytes lastKey = LAST_VALUES.concat(StorageKeys.prefix(sequence.oid()));
        return journal.database()
                .computeSeparately(transaction -> {
                    Bytes last =
                            transaction.lock(table(), lastKey, KvTransaction.LockMode.EXCLUSIVE);
                    long least = Math.max(0, gaps.position(ordinary));
                    if (last != null) least = Math.max(least, gaps.position(last.longAt(0)) + 1);
                    long value = gaps.valueAt(take(sequence, least, transaction), ordinary);
                    transaction.put(table(), lastKey, Bytes.ofLong(value));
                    return value;
                });
    }

    /// The first free position of the side from `least` on.
    private long take(SequenceDefinition sequence, long least, KvTransaction transaction) {
        var gaps = new SequenceGaps(sequence.options());
        for (long period = least / SequenceGaps.PERIOD; gaps.hasGapsIn(period); period++) {
            long start = SequenceGaps.start(journal.name().slot(), period);
            Bytes key =
                    GAPS.concat(Bytes.ofLong(sequence.options().increment()))
                            .concat(Bytes.ofLong(period));
            Bytes used = transaction.lock(table(), key, KvTransaction.LockMode.EXCLUSIVE);
            long position = Math.max(least, start + (used == null ? 0 : used.longAt(0)));
            if (position >= start + SequenceGaps.SIZE) continue;
            transaction.put(table(), key, Bytes.ofLong(position + 1 - start));
            return position;
        }
        throw SideStore.refusal(
                "sequence \""
                        + sequence.name()
                        + "\" cycles, or has too few values left to keep some for this side");
    }

    /// Moves each sequence past the side's values, so that later keys are greater again. It needs
    /// the majority.
    public void moveSequences() {
        move(journal.rows(LAST_VALUES));
    }

    /// The same at the end of a replay, where it also changes the journal.
    public void moveSequencesAndForget() {
        List<KvPage.Entry> rows = journal.rows(LAST_VALUES);
        move(rows);
        for (KvPage.Entry row : rows) {
            var _ = journal.database().store().compareAndSet(table(), row.key(), row.value(), null);
        }
    }

    private void move(List<KvPage.Entry> lastValues) {
        Database database = journal.database();
        SqlCatalog catalog = database.newestCatalogOf(database.name());
        for (KvPage.Entry row : lastValues)
            catalog.object(SequenceDefinition.class, row.key().intAt(LAST_VALUES.length()))
                    .ifPresent(sequence ->
                            Sequences.movePast(database, sequence, row.value().longAt(0)));
    }

    private String table() {
        return journal.name().table();
    }
}
