package io.capstan.backup.cluster;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Keeps the versions of an [UndoPoint] while a restore runs, and for `version_age` after its end.
///
/// A table or database has one such [VersionHold], whose key follows from its id. So the run that
/// finishes an interrupted restore also ends that one's hold.
public record UndoHolds(CapstanClient client) {
    private static final long KEY_BITS = 0x756e646fL << 32;

    /// An earlier hold is extended only while that leaves this restore half of
    /// [VersionHold#MAX_AGE].
    public void place(UndoPoint point) {
        HybridTime time = HybridTime.ofMillis(point.time().toEpochMilli());
        long maxMillis = VersionHold.MAX_AGE.toMillis();
        List<TableEntry> all = client.tables();
        for (TableEntry main : all) {
            if (!point.tables().contains(main.name())) continue;
            List<TableId> ids =
                    all.stream()
                            .filter(table -> TableSelection.nameFor(table).equals(main.name()))
                            .map(TableEntry::id)
                            .toList();
            HybridTime since =
                    of(main).map(VersionHold::since)
                            .filter(earlier -> time.millis() - earlier.millis() < maxMillis / 2)
                            .orElse(time);
            write(
                    main,
                    new VersionHold(
                            since,
                            time.plusMillis(maxMillis),
                            ids.size() > VersionHold.MAX_TABLES ? List.of() : ids));
        }
    }

    /// The restore of these tables has ended.
    public void shorten(Collection<String> names) {
        for (TableEntry table : client.tables())
            if (names.contains(table.name()))
                of(table)
                        .ifPresent(hold ->
                                write(
                                        table,
                                        new VersionHold(
                                                hold.since(),
                                                Snapshot.clusterTime(client)
                                                        .plusMillis(
                                                                table.policy()
                                                                        .versionAge()
                                                                        .toMillis()),
                                                hold.tables())));
    }

    /// The earliest time to which the table can go back. Older versions are there only by chance.
    public Instant oldest(TableEntry table) {
        long usual = Snapshot.clusterTime(client).millis() - table.policy().versionAge().toMillis();
        return Instant.ofEpochMilli(
                Math.min(usual, of(table).map(hold -> hold.since().millis()).orElse(usual)));
    }

    private Optional<VersionHold> of(TableEntry table) {
        return BlockingRequests.read(() -> client.systemTable().get(key(table)))
                .map(Row::value)
                .flatMap(VersionHold::decode)
                .filter(hold -> !hold.hasEnded(Snapshot.clusterTime(client)));
    }

    private void write(TableEntry table, VersionHold hold) {
        try {
            client.systemTable().put(key(table), hold.encode());
        } catch (CapstanException e) {
            // The first releases have no holds.
            if (!e.is(ErrorCode.SYSTEM_TABLE)) throw e;
        }
    }

    private static Bytes key(TableEntry table) {
        return VersionHold.key(KEY_BITS ^ table.id().value());
    }
}
