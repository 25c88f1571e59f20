package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lays the rows of a side's journal over those of its base, for one transaction.
///
/// The journal has a changed key behind the episode's prefix and its keyspace's suffix. Its value
/// is one byte that says whether the row exists, and then the row. The base never changes, so only
/// the journal needs locks and checks.
///
/// The rows of the [side's own keyspaces][Journal#ownKeyspaces] stay where they are. They are newer
/// than the base and their commits are final, so no transaction uses both kinds.
final class SideRows {
    private static final Bytes DELETED = Bytes.wrap(new byte[] {0});
    private static final Bytes PRESENT = Bytes.wrap(new byte[] {1});

    /// The continuations of a hashed table begin with one of these: its rows at the base come
    /// first, and then those of the journal.
    private static final Bytes IN_BASE = Bytes.utf8("b");

    private static final Bytes IN_JOURNAL = Bytes.utf8("j");

    final OpenSides.Episode episode;
    final String table;
    private final Supplier<KvTransaction> beginAtBase;
    private final SideStore.Recorder recorder;
    private @Nullable KvTransaction base;
    private boolean hasMetSide;
    private boolean usesView;
    private final SortedSet<String> usedOwnKeyspaces = new TreeSet<>();

    SideRows(
            OpenSides.Episode episode,
            Supplier<KvTransaction> beginAtBase,
            SideStore.Recorder recorder) {
        this.episode = episode;
        this.table = episode.journal().table();
        this.beginAtBase = beginAtBase;
        this.recorder = recorder;
    }

    static Bytes stored(@Nullable Bytes value) {
        return value == null ? DELETED : PRESENT.concat(value);
    }

    private static @Nullable Bytes valueIn(Bytes stored) {
        return stored.equals(DELETED) ? null : stored.slice(1, stored.length());
    }

    private Bytes prefix(String keyspace) {
        if (!episode.journal().covers(keyspace)) throw SideStore.mustWait("the use of " + keyspace);
        return new WireWriter()
                .raw(Journal.episodeKey(episode.number()))
                .u8('k')
                .text(KeyspaceNames.suffix(keyspace))
                .take();
    }

    boolean isOwn(String keyspace) {
        return episode.ownKeyspaces().contains(keyspace);
    }

    boolean usesOwnKeyspace() {
        return !usedOwnKeyspaces.isEmpty();
    }

    /// Those in which the transaction's snapshots must be fresh.
    List<String> changingKeyspaces() {
        return Stream.concat(Stream.of(table), usedOwnKeyspaces.stream()).toList();
    }

    /// For a read or lock. Any transaction may read the engine's own rows, such as the catalog.
    void use(String keyspace, Bytes key) {
        if (isOwn(keyspace) || !key.startsWith(StorageKeys.prefix(0))) use(keyspace);
    }

    void use(String keyspace) {
        boolean isOwn = isOwn(keyspace);
        if (isOwn ? usesView : usesOwnKeyspace())
            throw SideStore.mustWait(
                    "a transaction that uses both a regional table of this side and another table");
        if (isOwn) usedOwnKeyspaces.add(keyspace);
        else usesView = true;
    }

    /// The keyspace in which the [#journalKeys] of this one are.
    String tableOf(String keyspace) {
        return isOwn(keyspace) ? keyspace : table;
    }

    List<Bytes> journalKeys(String keyspace, List<Bytes> keys) {
        keys.forEach(key -> use(keyspace, key));
        if (isOwn(keyspace)) return keys;
        Bytes prefix = prefix(keyspace);
        return keys.stream().map(prefix::concat).toList();
    }

    /// The reverse of [#journalKeys].
    Bytes keyIn(Bytes journalKey) {
        var in = new WireReader(journalKey);
        var _ = in.raw(Journal.episodeKey(0).length() + 1);
        var _ = in.text();
        return in.raw(in.remaining());
    }

    private void met(Bytes changedKey) {
        hasMetSide = true;
        recorder.read(changedKey);
    }

    /// Whether it has read a key that the side has changed.
    boolean hasMetSide() {
        return hasMetSide;
    }

    private KvTransaction base() {
        if (base == null) base = beginAtBase.get();
        return base;
    }

    /// `ofJournal` has the journal's rows for these keys.
    List<@Nullable Bytes> merge(
            String keyspace, List<Bytes> keys, List<@Nullable Bytes> ofJournal) {
        if (isOwn(keyspace)) return ofJournal;
        List<Bytes> unchanged = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++)
            if (ofJournal.get(i) == null) unchanged.add(keys.get(i));
            else met(keys.get(i));
        Iterator<@Nullable Bytes> ofBase =
                unchanged.isEmpty()
                        ? Collections.emptyIterator()
                        : base().getAll(keyspace, unchanged).iterator();
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes stored : ofJournal) values.add(stored == null ? ofBase.next() : valueIn(stored));
        return values;
    }

    /// A page of an ordered keyspace ends where the shorter of its two sources does.
    KvPage mergeInOrder(KvScan scan, Function<KvScan, KvPage> journal) {
        KvPage changed = journalPage(scan, scan.continuation(), journal);
        KvPage ofBase = base().scan(scan);
        Bytes end = earlier(changed.continuation(), ofBase.continuation());
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        ofBase.entries().forEach(row -> rows.put(row.key(), row.value()));
        for (KvPage.Entry row : changed.entries()) {
            if (end != null && row.key().compareTo(end) >= 0) break;
            met(row.key());
            rows.compute(row.key(), (_, _) -> valueIn(row.value()));
        }
        List<KvPage.Entry> entries = new ArrayList<>();
        for (Map.Entry<Bytes, Bytes> row : (end == null ? rows : rows.headMap(end)).entrySet()) {
            if (entries.size() == scan.limit()) return new KvPage(entries, row.getKey());
            entries.add(new KvPage.Entry(row.getKey(), row.getValue()));
        }
        return new KvPage(entries, end);
    }

    private static @Nullable Bytes earlier(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || (other != null && other.compareTo(one) < 0) ? other : one;
    }

    KvPage mergeHashed(
            KvScan scan,
            Function<KvScan, KvPage> journal,
            Function<List<Bytes>, List<@Nullable Bytes>> get) {
        Bytes place = Objects.requireNonNullElse(scan.continuation(), IN_BASE);
        Bytes within = place.length() == 1 ? null : place.slice(1, place.length());
        List<KvPage.Entry> entries = new ArrayList<>();
        if (place.startsWith(IN_JOURNAL)) {
            KvPage changed = journalPage(scan, within, journal);
            for (KvPage.Entry row : changed.entries()) {
                met(row.key());
                Bytes value = valueIn(row.value());
                if (value != null) entries.add(new KvPage.Entry(row.key(), value));
            }
            Bytes next = changed.continuation();
            return new KvPage(entries, next == null ? null : IN_JOURNAL.concat(next));
        }
        KvPage page =
                base().scan(
                                new KvScan(
                                        scan.keyspace(),
                                        scan.from(),
                                        scan.to(),
                                        scan.limit(),
                                        within));
        List<Bytes> keys = page.entries().stream().map(KvPage.Entry::key).toList();
        List<@Nullable Bytes> changed = get.apply(journalKeys(scan.keyspace(), keys));
        for (int i = 0; i < keys.size(); i++)
            if (changed.get(i) == null) entries.add(page.entries().get(i));
            else met(keys.get(i));
        return new KvPage(
                entries,
                page.continuation() == null ? IN_JOURNAL : IN_BASE.concat(page.continuation()));
    }

    /// With the keys of the keyspace, and the values of the journal.
    private KvPage journalPage(
            KvScan scan, @Nullable Bytes start, Function<KvScan, KvPage> journal) {
        Bytes prefix = prefix(scan.keyspace());
        KvPage page =
                journal.apply(
                        KvScan.widened(
                                table,
                                prefix.concat(Objects.requireNonNullElse(start, scan.from())),
                                scan.to().isEmpty() ? prefix.prefixEnd() : prefix.concat(scan.to()),
                                scan.limit()));
        UnaryOperator<Bytes> own = key -> key.slice(prefix.length(), key.length());
        return new KvPage(
                page.entries().stream()
                        .map(row -> new KvPage.Entry(own.apply(row.key()), row.value()))
                        .toList(),
                page.continuation() == null ? null : own.apply(page.continuation()));
    }

    void close() {
        if (base != null) base.rollback();
        base = null;
    }
}
