package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.ClosableTable;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.policy.GatewayTables;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// What a restore must know of the gateways beyond their descriptions. Their tables are useless
/// without their schemas, so each gateway is restored as a whole.
final class GatewayRestore {

    private static final String CQL_SCHEMA = RestoreMark.TABLE;

    /// A gateway acts on a schema as soon as it sees it, so schemas come after the data.
    static final Comparator<String> ORDER =
            Comparator.comparing(GatewayTables::isOwnName).thenComparing(Comparator.naturalOrder());

    private GatewayRestore() {}

    static boolean staysAsItIs(SavedTable table) {
        return table.gateway().isPresent() && staysAsItIs(table.name());
    }

    private static boolean staysAsItIs(String ofGateway) {
        return GatewayKind.keeping(ofGateway, true).orElseThrow().staysInRestore(ofGateway);
    }

    static boolean staysAsItIs(SavedTable table, Bytes key) {
        return GatewayKind.keeping(table.name(), table.keepsPrefixes())
                .filter(gateway -> gateway.staysInRestore(table.name(), key))
                .isPresent();
    }

    /// The tables of the restored gateways that the backup lacks. If they stayed, their rows would
    /// come back in a later table of that name.
    static List<String> surplus(Collection<TableEntry> existing, Map<String, SavedTable> restored) {
        List<String> gateways =
                restored.values().stream()
                        .flatMap(table -> table.gateway().stream())
                        .distinct()
                        .toList();
        return existing.stream()
                .filter(table -> table.gateway().filter(gateways::contains).isPresent())
                .map(TableEntry::name)
                .filter(name -> !restored.containsKey(name) && !staysAsItIs(name))
                .toList();
    }

    /// Whether the row takes the place of the mark that has closed a [ClosableTable].
    static boolean opens(SavedTable saved, SavedRow row) {
        return row.routingKey().length() == LoadingMark.KEY.length()
                && isClosable(saved)
                && LoadingMark.isKey(saved.name(), row.routingKey());
    }

    static boolean isLoadingMark(SavedTable saved, SavedRow row) {
        return opens(saved, row)
                && row.values().stream().anyMatch(value -> value.bytes().equals(LoadingMark.VALUE));
    }

    /// Such a table would stay closed.
    static void requireWhole(SavedTable saved, BackupLocation location) {
        if (isClosable(saved) && ClosableTable.isClosedIn(saved.read(location)))
            throw new BackupException(
                    "%s was saved while it was being restored, and has only a part of its keys; nothing was changed. Choose another backup or time",
                    saved.name());
    }

    static boolean isClosable(SavedTable saved) {
        return LoadingMark.appliesTo(saved.name(), saved.keepsPrefixes()) && !saved.omitsRows();
    }

    /// CQL's gateways read no index from now on.
    static void begin(CapstanClient client, Map<String, SavedTable> restored) {
        if (hasCql(restored)) client.table(CQL_SCHEMA).put(RestoreMark.KEY, RestoreMark.BEGUN);
    }

    /// They build the indexes anew.
    static void finish(CapstanClient client, Map<String, SavedTable> restored) {
        if (!hasCql(restored)) return;
        Table schema = client.table(CQL_SCHEMA);
        long begun = schema.get(RestoreMark.KEY).map(row -> row.version().value()).orElse(0L);
        schema.put(RestoreMark.KEY, RestoreMark.finished(begun));
    }

    /// Whether CQL's rows are what an interrupted restore has left.
    static boolean hasBegun(CapstanClient client) {
        return client.table(CQL_SCHEMA)
                .get(RestoreMark.KEY)
                .filter(row -> row.value().equals(RestoreMark.BEGUN))
                .isPresent();
    }

    static boolean hasCql(Map<String, SavedTable> restored) {
        SavedTable schema = restored.get(CQL_SCHEMA);
        return schema != null && schema.gateway().isPresent();
    }
}
