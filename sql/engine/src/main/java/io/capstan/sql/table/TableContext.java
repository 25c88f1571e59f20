package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.transaction.Sequences;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What reading a stored table needs of the session. Every [StatementContext] that reaches this
/// package is one.
public interface TableContext extends StatementContext {
    SqlTransaction transaction();

    /// That of the innermost running statement.
    StatementView view();

    /// The table as the running statement sees it.
    RowStore rowsToRead(TableDefinition table);

    /// The row's values in a secondary index of a table of these names, as a key that is not
    /// shortened.
    Bytes wholeKeyIn(
            CatalogNamespace itsNames, TableDefinition table, String index, @Nullable Object[] row);

    /// Null unless the running statement is a batch with this table in its target.
    @Nullable BatchScan batchScanOf(int tableOid);

    Sequences sequences();

    /// Whether [#rowVanished] would start the statement again, instead of failing it.
    boolean canRestart();

    /// As they were when the statement first asked.
    List<KvShards.Shard> shardsOf(Keyspace keyspace);

    PushdownMode pushdown();

    /// The session's value of a setting, as SHOW gives it.
    String setting(String name);

    /// A scan has examined so many further rows.
    default void scanned(int rows) {}

    /// Charges the statement for a large value. If the node has no room, it waits a while for other
    /// statements to end before it fails with 53200.
    void awaitMemory(long bytes);

    /// The names of the transaction's present catalog.
    CatalogNamespace names();

    /// Announces the relations of a statement before its first read, so that all its reads have the
    /// same snapshot.
    default void useRows(List<Relation> relations) {
        for (Relation relation : relations) {
            if (relation instanceof StoredTable table) table.requirePopulated();
            if (relation instanceof StoredTable table && !table.isOfThePast())
                for (TableDefinition each : names().catalog().withDescendants(table.definition())) {
                    transaction().useRows(each);
                    view().reads(each);
                }
        }
    }

    /// The oids of a statement's views, and of the tables that it neither writes nor locks.
    static List<Integer> onlyRead(List<Need> needs) {
        Set<Integer> oids = new LinkedHashSet<>();
        for (Need need : needs)
            if (!(need.relation() instanceof StoredTable table && table.isOfThePast()))
                oids.add(need.relation().oid());
        for (Need need : needs)
            if (need.writesOrLocks() && !(need.relation() instanceof View))
                oids.remove(need.relation().oid());
        return List.copyOf(oids);
    }
}
