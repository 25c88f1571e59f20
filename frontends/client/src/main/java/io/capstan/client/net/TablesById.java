package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import java.util.List;

/// Drops and renames for SQL and restores. They never reach a later table of the same name, however
/// long they are delayed.
public record TablesById(CapstanClient client) {
    /// Whether the cluster's version has these operations.
    public boolean isSupported() {
        return new FeatureCheck(client, Feature.TABLES_BY_ID).isActive(ReadOptions.DEFAULT);
    }

    /// Does nothing if the table is gone. In an older cluster it drops by name, right after a look
    /// at the id.
    public void drop(TableEntry table) {
        try {
            boolean byId = isSupported();
            if (!client.table(table.name()).id().equals(table.id())) return;
            new ClusterAdministration(client)
                    .run(
                            byId
                                    ? new AdminOperation.DropTableWithId(table.id(), table.name())
                                    : new AdminOperation.DropTable(table.name()));
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.UNKNOWN_TABLE)) throw failure;
        }
    }

    public void rename(List<AdminOperation.RenameTables.Table> tables) {
        new ClusterAdministration(client).run(new AdminOperation.RenameTables(tables));
    }
}
