package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.locality.JournalName;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.JournalHead.State;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// One side's journal of one database. Only the side's own nodes are needed to use it.
///
/// | key | value |
/// | --- | --- |
/// | `h` | the [JournalHead] |
/// | `e`, an episode | see [#restoreAtBase]; it exists as long as all the episode's rows do |
/// | `e`, an episode, `k`, a keyspace, a key | the side's value of that key; see [SideTransaction] |
/// | `e`, an episode, `o`, a keyspace | its name; see [#ownKeyspaces] |
/// | `e`, an episode, `r`, a number | the [Pieces] of a [TentativeTransaction] |
/// | `g` and `s` | see [SideSequences] |
///
/// @param database reaches the cluster, not the side's view
public record Journal(Database database, JournalName name) {
    /// When an episode has written so much, its side refuses writes.
    static final long MAX_BYTES = 4L << 30;

    private static final Bytes EPISODES = Bytes.utf8("e");

    static Bytes episodeKey(long episode) {
        return EPISODES.concat(Bytes.ofLong(episode));
    }

    static Bytes recordKey(long episode, long number) {
        return episodeKey(episode).concat(Bytes.utf8("r")).concat(Bytes.ofLong(number));
    }

    private static Bytes ownKeyspacesKey(long episode) {
        return episodeKey(episode).concat(Bytes.utf8("o"));
    }

    static JournalHead lockHead(KvTransaction transaction, String table) {
        return JournalHead.decode(
                transaction.lock(table, JournalHead.KEY, KvTransaction.LockMode.EXCLUSIVE));
    }

    public JournalHead head() {
        return JournalHead.decode(
                database.store().get(name.table(), JournalHead.KEY, Consistency.LINEARIZABLE));
    }

    /// Empty if its side does not answer within seconds.
    public Optional<JournalHead> headAtHand() {
        try {
            return Optional.of(
                    JournalHead.decode(
                            database.store().getNewestAtHand(name.table(), JournalHead.KEY)));
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
            return Optional.empty();
        }
    }

    /// Begins an episode at this base, or continues the one that has not ended.
    public JournalHead open(HybridTime base, Bytes restoreAtBase, Set<String> ownKeyspaces) {
        return change((head, transaction) -> {
            if (head.state() != State.IDLE) return head.isInUse() ? head.in(State.OPEN) : head;
            long episode = Math.max(head.episode() + 1, base.value());
            transaction.put(name.table(), episodeKey(episode), restoreAtBase);
            for (String keyspace : ownKeyspaces)
                transaction.put(
                        name.table(),
                        ownKeyspacesKey(episode).concat(Bytes.utf8(keyspace)),
                        Bytes.utf8(keyspace));
            return new JournalHead(State.OPEN, episode, base, 0, 1);
        });
    }

    /// The row [StorageKeys#LAST_RESTORE] as the episode's base had it; empty if there was none.
    public Bytes restoreAtBase(long episode) {
        return Objects.requireNonNullElse(
                database.store().get(name.table(), episodeKey(episode), Consistency.LINEARIZABLE),
                Bytes.EMPTY);
    }

    /// Those of the regional tables whose majority lies in the side. They commit without the rest
    /// of the cluster, also after the base, so they are no part of the episode. They are stored so
    /// that all nodes of the side agree, and go on agreeing after replicas have moved.
    public Set<String> ownKeyspaces(long episode) {
        return rows(ownKeyspacesKey(episode)).stream()
                .map(row -> row.value().utf8())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public JournalHead seal() {
        return change((head, _) -> head.state() == State.OPEN ? head.in(State.SEALED) : head);
    }

    /// Ends the episode, unless it has changed since it was `replayed` completely.
    public JournalHead close(JournalHead replayed) {
        return change((head, _) -> head.equals(replayed) ? head.in(State.IDLE) : head);
    }

    /// Unless it is in use, it never opens again.
    public JournalHead retire() {
        return change((head, _) -> head.isInUse() ? head : head.in(State.RETIRED));
    }

    /// For a retirement that was not followed by the drop.
    public void reinstate() {
        var _ = change((head, _) -> head.state() == State.RETIRED ? head.in(State.IDLE) : head);
    }

    private JournalHead change(BiFunction<JournalHead, KvTransaction, JournalHead> change) {
        return database.computeSeparately(transaction -> {
            JournalHead before = lockHead(transaction, name.table());
            JournalHead after = change.apply(before, transaction);
            if (!after.equals(before))
                transaction.put(name.table(), JournalHead.KEY, after.encode());
            return after;
        });
    }

    /// Empty if another node has ended the replay and removed it. It reads without a snapshot,
    /// which would lack what the side has written while its clock was ahead.
    public Optional<TentativeTransaction> record(long episode, long number) {
        Bytes stored = Pieces.join(rows(recordKey(episode, number)));
        return stored.isEmpty() ? Optional.empty() : Optional.of(TentativeCodec.decode(stored));
    }

    /// The newest ones with this prefix.
    List<KvPage.Entry> rows(Bytes prefix) {
        return new KvCursor(
                        page -> database.store().scan(page, Consistency.LINEARIZABLE),
                        KvScan.ofPrefix(name.table(), prefix, KvCursor.MAX_PAGE_ROWS))
                .readAll();
    }

    /// Removes the rows of this episode, which has ended, and of earlier ones. It goes in the order
    /// of the keys, so readers notice it from the first page on.
    public void clear(long episode) {
        var scan =
                new KvScan(
                        name.table(),
                        EPISODES,
                        episodeKey(episode + 1),
                        KvCursor.MAX_PAGE_ROWS,
                        null);
        new KvCursor(page -> database.store().scan(page, Consistency.LINEARIZABLE), scan)
                .forEachPage(rows ->
                        database.runSeparately(transaction ->
                                rows.forEach(row -> transaction.delete(name.table(), row.key()))));
        var _ =
                change((head, _) ->
                        head.episode() == episode
                                ? new JournalHead(head.state(), episode, head.base(), 0, 0)
                                : head);
    }
}
