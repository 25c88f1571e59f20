package io.capstan.backup.job;

import io.capstan.backup.format.SavedTable;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.policy.GatewayTables;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// What a restore must know of the gateways for DynamoDB, CQL and etcd. Their tables are useless
/// without their schemas, so each gateway is restored as a whole.
final class GatewayRestore {
    /// Tokens are logins, and no data. Those of the present stay valid.
    private static final String ETCD_TOKENS = "etcd-tokens";

    private static final String CQL_SCHEMA = "cql-schema";

    /// These rows say which schema each running node uses.
    private static final Bytes CQL_NODES = Bytes.utf8("n");

    /// A gateway acts on a schema as soon as it sees it, so schemas come after the data.
    static final Comparator<String> ORDER =
            Comparator.comparing(GatewayTables::isOwnName).thenComparing(Comparator.naturalOrder());

    private GatewayRestore() {}

    static boolean staysAsItIs(SavedTable table) {
        return table.name().equals(ETCD_TOKENS) && table.gateway().isPresent();
    }

    static boolean staysAsItIs(SavedTable table, Bytes key) {
        return table.name().equals(CQL_SCHEMA)
                && table.gateway().isPresent()
                && key.startsWith(CQL_NODES);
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
                .filter(name -> !restored.containsKey(name) && !name.equals(ETCD_TOKENS))
                .toList();
    }
}
