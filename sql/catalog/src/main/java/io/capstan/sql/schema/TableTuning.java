package io.capstan.sql.schema;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads the settings of a relation that tune PostgreSQL's storage, planner or logical replication.
/// Only [Publication]s heed any of them; the rest is kept for tools to see.
public final class TableTuning {
    private TableTuning() {}

    /// The letter of `pg_class.relpersistence`.
    public static char persistence(SqlCatalog catalog, int relationOid) {
        if (SchemaDefinition.isTemporary(relationOid)) return 't';
        return ObjectProperty.UNLOGGED.of(catalog, relationOid).isEmpty() ? 'p' : 'u';
    }

    public static boolean isClusteredOn(SqlCatalog catalog, int tableOid, int indexOid) {
        return ObjectProperty.CLUSTERED_ON
                .of(catalog, tableOid)
                .contains(Integer.toString(indexOid));
    }

    /// The letter of `pg_class.relreplident`.
    public static char replicaIdentity(SqlCatalog catalog, int tableOid) {
        List<String> words = ObjectProperty.REPLICA_IDENTITY.of(catalog, tableOid);
        return words.isEmpty() ? 'd' : words.getFirst().charAt(0);
    }

    public static boolean isReplicaIdentity(SqlCatalog catalog, int tableOid, int indexOid) {
        return ObjectProperty.REPLICA_IDENTITY
                .of(catalog, tableOid)
                .contains(Integer.toString(indexOid));
    }

    /// The settings of a column by name: `statistics`, `storage`, `compression`, and its options.
    public static Map<String, String> ofColumn(SqlCatalog catalog, int tableOid, int column) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String word : ObjectProperty.COLUMN_TUNING.of(catalog, tableOid)) {
            String[] parts = word.split("[ =]", 3);
            if (Integer.parseInt(parts[0]) == column) settings.put(parts[1], parts[2]);
        }
        return settings;
    }
}
