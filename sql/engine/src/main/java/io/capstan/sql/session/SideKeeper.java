package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.locality.JournalName;
import io.capstan.core.request.SideStatus;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.table.transaction.CatalogCache;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.Journal;
import io.capstan.sql.tentative.JournalHead;
import io.capstan.sql.tentative.JournalHead.State;
import io.capstan.sql.tentative.OpenSides;
import io.capstan.sql.tentative.OpenSides.Episode;
import io.capstan.sql.tentative.ReplayPosition;
import io.capstan.sql.tentative.SideSequences;
import io.capstan.sql.tentative.SideStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes the journals of this node's side through their states, and tells the node's sessions.
///
/// | the node | an idle journal | an open one | a sealed one |
/// | --- | --- | --- | --- |
/// | has heard no majority for [#ALONE] | opens | | opens again |
/// | has heard one for [#REJOINED] | | is sealed | is replayed, and then idle |
///
/// A node that finds its journal in use after a start lets its sessions wait for one of these. With
/// an open one it goes on as soon as it misses the majority.
public final class SideKeeper {
    /// A node calls [#runRound] so often. A round asks nothing while the network is whole.
    public static final Duration INTERVAL = Duration.ofMillis(200);

    /// Far longer than an election takes.
    public static final Duration ALONE = Duration.ofSeconds(10);

    public static final Duration REJOINED = Duration.ofSeconds(3);

    /// An episode begins only on a base that is at most so much older than the loss of the
    /// majority. A node that starts without one has lost it at its start.
    public static final Duration MAX_BASE_LAG = Duration.ofSeconds(10);

    /// So often it looks at a journal anyway, which another node of its region may have opened.
    private static final long CHECK_MICROS = 60_000_000;

    /// After so many records the other databases have their turn.
    private static final int RECORDS_PER_ROUND = 500;

    private static final WaitLimit LIMIT = new Database.LockTimeout(10_000);

    private final Engine engine;
    private final KvDatabase store;
    private final Optional<AccessPolicy> policy;
    private final Supplier<SideStatus> status;
    private final Consumer<String> log;
    private final Consumer<Throwable> defects;
    private final OpenSides sides;

    /// When each journal was last found idle and empty, with a majority.
    private final Map<JournalName, Long> idleMicros = new LinkedHashMap<>();

    /// How many journals of [SideStatus#atStart] it has tried to read.
    private volatile int triedAtStart;

    private final Map<JournalName, JournalReplay> replays = new LinkedHashMap<>();
    private final Map<JournalName, String> lastProblems = new LinkedHashMap<>();

    /// `log` gets a line for each change, and for what prevents one. `defects` gets what nobody
    /// expected; the other records and journals go on.
    public SideKeeper(
            Engine engine,
            KvDatabase store,
            Optional<AccessPolicy> policy,
            Supplier<SideStatus> status,
            Consumer<String> log,
            Consumer<Throwable> defects) {
        this.engine = engine;
        this.store = store;
        this.policy = policy;
        this.status = status;
        this.log = log;
        this.defects = defects;
        sides = engine.sides();
        sides.askWhetherUnread(this::isUnread);
    }

    /// Any thread may ask.
    private boolean isUnread(String database) {
        List<JournalName> atStart = status.get().atStart();
        for (int i = triedAtStart; i < atStart.size(); i++)
            if (atStart.get(i).database().equals(database)) return true;
        return false;
    }

    /// Returns whether the next round should follow at once.
    public boolean runRound() {
        readJournalsOfStart();
        Set<JournalName> journals = status.get().journals().keySet();
        sides.removeIf(journal -> !journals.contains(journal));
        idleMicros.keySet().retainAll(journals);
        lastProblems.keySet().retainAll(journals);
        for (JournalName name : List.copyOf(replays.keySet()))
            if (!journals.contains(name)) endReplay(name);
        boolean hasMore = false;
        for (JournalName name : journals) {
            try {
                hasMore |= tend(name, status.get());
                lastProblems.remove(name);
            } catch (KvException | SqlException | MalformedDataException failure) {
                String problem = String.valueOf(failure.getMessage());
                if (lastProblems.put(name, problem) == null) say(name, "waits: " + problem);
            } catch (RuntimeException | AssertionError | StackOverflowError defect) {
                String problem = defect.getClass().getName();
                if (!problem.equals(lastProblems.put(name, problem))) defects.accept(defect);
                endReplay(name);
            }
        }
        return hasMore;
    }

    /// A journal that cannot be read does not keep sessions waiting, since it is usually idle.
    private void readJournalsOfStart() {
        SideStatus side = status.get();
        for (int i = triedAtStart; i < side.atStart().size(); i++) {
            JournalName name = side.atStart().get(i);
            try {
                JournalHead head = journalOf(name).head();
                if (head.isInUse()) sides.put(Episode.sealed(side.name(), name, head));
            } catch (KvException | SqlException | MalformedDataException _) {
                // The round tries again, and logs the cause.
            } finally {
                triedAtStart = i + 1;
            }
        }
    }

    private Journal journalOf(JournalName name) {
        return new Journal(engine.inBackground(store, name.database(), LIMIT), name);
    }

    /// In all databases. Any thread may ask.
    public long heldTransactions() {
        return engine.heldCounts().total();
    }

    /// How many databases commit tentatively here, or wait for their replay. Any thread may ask.
    public long tentativeDatabases() {
        return sides.all().size();
    }

    /// Any thread may ask.
    public boolean commitsTentatively() {
        return sides.all().stream().anyMatch(episode -> !episode.isSealed());
    }

    private boolean tend(JournalName name, SideStatus side) {
        SideStatus.Majority now = side.majorityOf(name);
        long nowMicros = engine.environment().monotonicMicros();
        if (!now.isHeard()) idleMicros.remove(name);
        Long idleSince = idleMicros.get(name);
        if (idleSince != null && nowMicros - idleSince < CHECK_MICROS) return false;
        idleMicros.remove(name);
        Journal journal = journalOf(name);
        JournalHead head = journal.head();
        if (!now.isHeard() && (now.since().compareTo(ALONE) >= 0 || head.state() == State.OPEN))
            goOnAlone(journal, head, side.name());
        else if (now.isHeard() && now.since().compareTo(REJOINED) >= 0)
            return rejoin(journal, head, side.name());
        else if (!head.isInUse()) sides.removeIf(name::equals);
        else if (!isOpenHere(name, head)) sides.put(Episode.sealed(side.name(), name, head));
        return false;
    }

    private boolean isOpenHere(JournalName name, JournalHead head) {
        Episode known = sides.of(name.database());
        return known != null
                && !known.isSealed()
                && known.number() == head.episode()
                && head.state() == State.OPEN;
    }

    /// Sessions stay with the cluster, and so refuse, unless the base can be read.
    private void goOnAlone(Journal journal, JournalHead head, String side) {
        JournalName name = journal.name();
        if (isOpenHere(name, head)) return;
        endReplay(name);
        sides.removeIf(name::equals);
        if (head.state() == State.RETIRED) return;
        HybridTime resolved = resolvedTime(name);
        HybridTime base = head.isInUse() ? head.base() : resolved;
        if (base.isAfter(resolved) || resolved.equals(HybridTime.ZERO))
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "its replicas cannot prove a snapshot, as after a restart");
        if (!head.isInUse()) requireRecent(name, base);
        var catalogs = new CatalogCache();
        Bytes version = readCatalog(name, base, catalogs);
        JournalHead opened =
                journal.open(base, restoreAt(name, base), ownKeyspaces(name, catalogs));
        if (opened.state() != State.OPEN || !opened.base().equals(base)) return;
        Set<String> own = journal.ownKeyspaces(opened.episode());
        sides.put(new Episode(side, name, opened.episode(), base, version, catalogs, own, false));
        say(name, "has no majority, and commits tentatively");
    }

    private Set<String> ownKeyspaces(JournalName name, CatalogCache catalogs) {
        Set<String> regional = new TreeSet<>();
        for (TableDefinition table : atBase(name, catalogs).cachedCatalog().tablesWithPolicy())
            if (table.storage().isRegional()) regional.add(table.storage().keyspace().name());
        if (!regional.isEmpty()) regional.retainAll(store.sides().ledWithin(name));
        return regional;
    }

    private Database atBase(JournalName name, CatalogCache catalogs) {
        return new Database(
                store, name.database(), catalogs, LIMIT, engine.environment()::unixMicros);
    }

    /// Replicas can also prove a time of any age: that of their last flush or of an earlier cut
    /// after a restart, or the one to which they had caught up.
    private void requireRecent(JournalName name, HybridTime base) {
        long cutMillis =
                engine.environment().unixMicros() / 1_000
                        - status.get().majorityOf(name).since().toMillis();
        if (cutMillis - base.millis() > MAX_BASE_LAG.toMillis())
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "its snapshot would lack the last "
                            + (cutMillis - base.millis()) / 1_000
                            + " s before the cut or the node's start, so it needs a majority");
    }

    private HybridTime resolvedTime(JournalName name) {
        HybridTime resolved = store.sides().resolvedTime(name.mainTable());
        for (Keyspace keyspace : store.keyspacesAtHand()) {
            if (!keyspace.transactional()
                    || !name.covers(keyspace.name())
                    || keyspace.name().equals(name.mainTable())) continue;
            try {
                resolved = HybridTime.min(resolved, store.sides().resolvedTime(keyspace.name()));
            } catch (KvException failure) {
                // The side lacks a replica, so the statements that use this table will fail.
                if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
            }
        }
        return resolved;
    }

    /// Returns the row with its version.
    private @Nullable Bytes readCatalog(JournalName name, HybridTime base, CatalogCache into) {
        KvTransaction reader = SideStore.beginAtBase(store, base, LIMIT);
        try {
            Bytes version = reader.get(name.mainTable(), StorageKeys.CATALOG_VERSION);
            if (!OnPartition.hasSides(atBase(name, into).readCatalog(reader, version)))
                throw new KvException(
                        KvException.Kind.UNAVAILABLE,
                        "its snapshot does not have " + OnPartition.SETTING);
            return version;
        } finally {
            reader.rollback();
        }
    }

    private Bytes restoreAt(JournalName name, HybridTime base) {
        KvTransaction reader = SideStore.beginAtBase(store, base, LIMIT);
        try {
            return Objects.requireNonNullElse(
                    reader.get(name.mainTable(), StorageKeys.LAST_RESTORE), Bytes.EMPTY);
        } finally {
            reader.rollback();
        }
    }

    /// Returns whether records are left.
    private boolean rejoin(Journal journal, JournalHead found, String side) {
        JournalName name = journal.name();
        JournalHead head = found;
        if (head.isInUse()) {
            sides.put(Episode.sealed(side, name, head));
            try {
                if (head.state() == State.OPEN) head = journal.seal();
            } catch (KvException failure) {
                // The commits should not stay on this side alone because its journal takes no
                // write, as after its clock was ahead. Only the end of the episode needs the seal.
                if (!replayOf(journal, head, side).run(head.records(), RECORDS_PER_ROUND))
                    return true;
                throw failure;
            }
            if (!replayOf(journal, head, side).run(head.records(), RECORDS_PER_ROUND)) return true;
            new SideSequences(journal).moveSequencesAndForget();
            head = journal.close(head);
            if (head.isInUse()) return true;
            say(name, "has applied or held its " + head.records() + " tentative transactions");
        }
        sides.removeIf(name::equals);
        endReplay(name);
        Database database = journal.database();
        // Also without an episode, since a restore may have brought back a position in mid-replay.
        ReplayPosition.end(database, name.slot());
        if (head.bytes() > 0) journal.clear(head.episode());
        engine.heldCounts().refresh(database, Consistency.LINEARIZABLE);
        idleMicros.put(name, engine.environment().monotonicMicros());
        return false;
    }

    private JournalReplay replayOf(Journal journal, JournalHead head, String side) {
        JournalName name = journal.name();
        JournalReplay running = replays.get(name);
        if (running != null && running.episode() == head.episode()) return running;
        endReplay(name);
        // Before the rows, so that no ordinary insert meanwhile gets a lower key than they have.
        new SideSequences(journal).moveSequences();
        var replayer =
                new Replayer(
                        engine,
                        store,
                        policy,
                        name.database(),
                        () -> status.get().majorityOf(name).isHeard(),
                        false);
        return replays.computeIfAbsent(
                name, _ -> new JournalReplay(journal, side, head.episode(), replayer, defects));
    }

    private void endReplay(JournalName name) {
        JournalReplay ended = replays.remove(name);
        if (ended != null) ended.close();
    }

    private void say(JournalName name, String what) {
        log.accept("database " + name.database() + ": side " + status.get().name() + " " + what);
    }
}
