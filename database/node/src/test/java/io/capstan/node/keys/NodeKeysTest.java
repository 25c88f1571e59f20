package io.capstan.node.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.harness.MemoryDisk;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeKeysTest {
    private final Catalog catalog = new Catalog();
    private final MemoryDisk disk = new MemoryDisk();
    private final List<PublicKeys> published = new ArrayList<>();
    private long drawn;

    private NodeKeys start() {
        return new NodeKeys(catalog, disk, () -> ++drawn, published::add);
    }

    private static CurrentTime at(long millis) {
        return new CurrentTime(
                millis * 1_000_000, TimeInterval.around(millis, 0), HybridTime.ofMillis(millis));
    }

    private void createTable(Trait trait) {
        TablePolicy policy =
                TablePolicy.DEFAULT.withProtocol("made_up", EnumSet.of(trait), new TreeMap<>());
        Bytes row = TableEntryCodec.INSTANCE.encode(new TableEntry(new TableId(7), "t", policy));
        catalog.update(CatalogKeys.table("t"), Optional.of(row), 1);
    }

    @Test
    void withoutATableThatNeedsKeysNothingIsDrawnOrWritten() {
        createTable(Trait.LEADER);

        start().run(at(0));

        assertThat(drawn).isZero();
        assertThat(disk.files()).isEmpty();
    }

    @Test
    void keysArePublishedOnlyOnceTheyAreDurableAndSurviveARestart() {
        NodeKeys keys = start();
        keys.run(at(0));
        createTable(Trait.BYZANTINE);
        keys.run(at(1));
        keys.run(at(2));
        assertThat(published).isEmpty();
        assertThat(keys.newKeyring().isReady()).isFalse();

        keys.synced();
        keys.run(at(3));
        start().run(at(4));

        assertThat(published).hasSize(2).containsOnly(published.getFirst());
    }

    @Test
    void aSecretWhoseSyncFailedIsReplaced() {
        createTable(Trait.BYZANTINE);
        NodeKeys keys = start();
        keys.run(at(0));
        keys.syncFailed();
        assertThat(keys.newKeyring().isReady()).isFalse();

        keys.run(at(keys.nextTimerNanos() / 1_000_000));
        keys.synced();
        keys.run(at(2_000));
        start().run(at(2_001));

        assertThat(published).hasSize(2).containsOnly(published.getFirst());
    }
}
