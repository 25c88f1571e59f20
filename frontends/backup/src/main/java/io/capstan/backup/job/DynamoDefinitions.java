package io.capstan.backup.job;

import io.capstan.backup.format.SavedTable;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Trait;

/// A restore puts back the definitions of DynamoDB's tables. One without isolation cannot tell that
/// its items, or a node's requests, follow another definition.
record DynamoDefinitions(CapstanClient client, RestoreScope scope) {
    private static final String TABLE = "dynamodb-tables";

    /// Whether this is such a table, and gets another definition.
    boolean changeFor(String table) {
        SavedTable saved = scope.tables.get(TABLE);
        if (saved == null
                || !scope.groupOf(table).equals(scope.groupOf(TABLE))
                || scope.policyOf(table).has(Trait.TRANSACTIONS)) return false;
        Bytes key = saved.partitioning().routingKey(keyOf(table));
        boolean[] differs = {false};
        scope.compare(
                "comparing",
                TABLE,
                saved,
                (current, wanted) ->
                        differs[0] |= current.routingKey().equals(key) && !current.equals(wanted));
        return differs[0];
    }

    /// Call it before the table is created again, so that no node connects its present definition
    /// with the new storage.
    void withdraw(String table) {
        if (scope.existing.containsKey(TABLE) && changeFor(table))
            client.table(TABLE).delete(keyOf(table));
    }

    private static Bytes keyOf(String table) {
        return Bytes.utf8(table.substring(table.indexOf('.') + 1));
    }
}
