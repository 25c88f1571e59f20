package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.random.Randomness;
import io.capstan.node.harness.MemoryDisk;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A large catalog that follows another one by its changes, and that saves only its changes.
class CatalogChangesTest {
    private static final ClusterVersion NEWEST = Feature.CATALOG_CHANGE_LOG::since;

    private final Randomness random = new Randomness(5);
    private final SortedMap<Bytes, Bytes> table = new TreeMap<>();
    private final Catalog source = new Catalog();
    private final MemoryDisk disk = new MemoryDisk();
    private final CatalogFile file = new CatalogFile(disk, NEWEST);
    private long index = 1;

    CatalogChangesTest() {
        for (int i = 0; i < CatalogChanges.LARGE_CATALOG + 20; i++) table.put(key(i), key(i));
        source.replaceAll(table, index);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("row/" + number);
    }

    /// Puts or deletes one of a few rows in the table, and returns its key.
    private Bytes changeTable() {
        Bytes key = key(random.below(20));
        index++;
        if (random.below(3) == 0) table.remove(key);
        else table.put(key, Bytes.ofLong(index));
        return key;
    }

    private Optional<Bytes> row(Bytes key) {
        return Optional.ofNullable(table.get(key));
    }

    private void change() {
        Bytes key = changeTable();
        source.update(key, row(key), index);
    }

    private Catalog loaded() {
        Catalog loaded = new Catalog();
        new CatalogFile(disk).load(loaded);
        return loaded;
    }

    private void save(CatalogFile to) {
        disk.sync(to.save(source).orElseThrow(), 1);
        disk.takeSyncs().forEach(disk::complete);
    }

    @Test
    void theChangesLeadToTheTablesRowsWhateverAnswersCameBetween() {
        Catalog follower = new Catalog();
        follower.replaceAll(table, index);
        for (int round = 0; round < 300; round++) {
            for (int i = random.below(5); i > 0; i--) {
                Bytes key = changeTable();
                if (random.nextBoolean()) source.updateFromAnswer(key, row(key), index);
                if (random.nextBoolean()) follower.updateFromAnswer(key, row(key), index);
                source.update(key, row(key), index);
            }
            Bytes sent = source.rowsChangedAfter(follower.version()).orElseThrow().encode();
            follower.apply(CatalogChanges.decode(sent));
            assertThat(follower.rows().equals(table)).as("round %d", round).isTrue();
        }
    }

    @Test
    void aCatalogThatHasSkippedVersionsDoesNotClaimToKnowTheirChanges() {
        changeTable();
        changeTable();
        source.replaceAll(table, index);
        assertThat(source.rowsChangedAfter(index - 1)).isEmpty();
        assertThat(source.rowsChangedAfter(index)).isPresent();
    }

    @Test
    void theOldestChangesAreForgotten() {
        for (int i = 0; i <= KeyJournal.MAX_CHANGES; i++) change();
        assertThat(source.rowsChangedAfter(1)).isEmpty();
        assertThat(source.rowsChangedAfter(2)).isPresent();
    }

    @Test
    void everySaveSurvivesACrashAndCostsAboutItsChange() {
        for (int i = 0; i < 600; i++) {
            change();
            save(file);
            if (i % 13 != 0) continue;
            disk.crash();
            assertThat(loaded().rows().equals(table)).as("save %d", i).isTrue();
        }
        assertThat(loaded().version()).isEqualTo(index);
        assertThat(disk.size("catalog.0")).as("the catalog was written again").isPositive();
        assertThat(disk.catalogBytesWritten()).isLessThan(600 * 100);
    }

    @Test
    void aTornRecordLeavesTheCatalogBeforeIt() {
        save(file);
        change();
        save(file);
        SortedMap<Bytes, Bytes> before = new TreeMap<>(table);
        change();
        file.save(source);
        disk.truncate(CatalogChangeLog.FILE, disk.size(CatalogChangeLog.FILE) - 1);
        assertThat(loaded().rows()).isEqualTo(before);
    }

    @Test
    void theChangesOfAnEarlierCatalogAreNotApplied() {
        save(file);
        source.update(key(0), Optional.of(Bytes.utf8("old")), ++index);
        save(file);
        source.update(key(0), Optional.of(Bytes.utf8("new")), ++index);
        file.syncFailed();
        save(file);
        assertThat(loaded().row(key(0))).contains(Bytes.utf8("new"));
    }

    @Test
    void anOlderClusterGetsNoFileOfChanges() {
        CatalogFile old = new CatalogFile(disk, () -> NEWEST.active() - 1);
        save(old);
        change();
        save(old);
        assertThat(disk.files()).doesNotContain(CatalogChangeLog.FILE);
    }

    @Test
    void theBytesOfChangesStayTheSame() {
        source.update(Bytes.utf8("a"), Optional.of(Bytes.utf8("v")), 2);
        source.update(Bytes.utf8("b"), Optional.empty(), 3);
        assertThat(source.rowsChangedAfter(1).orElseThrow().encode().hex())
                .isEqualTo("0000000000000003" + "02" + "0161010176" + "016200");
    }
}
