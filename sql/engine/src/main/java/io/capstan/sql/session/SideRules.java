package io.capstan.sql.session;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.tentative.SideStore;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which statements a side without a majority runs, and which of them a replay can repeat.
final class SideRules {
    private SideRules() {}

    /// The store refuses their writes too, but could not name them.
    static void requireAllowed(Statement syntax) {
        if (syntax instanceof Ddl ddl) throw SideStore.mustWait(DdlStatements.command(ddl));
        if (syntax instanceof Command.CopyFrom) throw SideStore.mustWait("COPY FROM");
        if (syntax instanceof Command.Lock) throw SideStore.mustWait("LOCK TABLE");
        if (syntax instanceof Command.ChangeRoles
                || syntax instanceof Command.StoreSetting
                || syntax instanceof Command.CreateTableAsExecute
                || syntax instanceof Command.Vacuum
                || syntax instanceof Command.Analyze
                || syntax instanceof Command.Split) throw SideStore.mustWait("this command");
    }

    /// The object that a `CREATE ... IF NOT EXISTS` would find, as in `relation "t"`. Applications
    /// send such statements when they start.
    static Optional<String> existingObject(Ddl ddl, CatalogNamespace names) {
        if (ddl instanceof Ddl.CreateTable create && create.ifNotExists())
            return existingRelation(create.name(), create.persistence(), names);
        if (ddl instanceof Ddl.CreateSequence create && create.ifNotExists())
            return existingRelation(create.name(), create.persistence(), names);
        if (ddl instanceof Ddl.CreateSchema create && create.ifNotExists())
            return names.catalog()
                    .schema(create.name())
                    .map(_ -> "schema \"" + create.name() + '"');
        if (!(ddl instanceof Ddl.CreateIndex create) || !create.ifNotExists())
            return Optional.empty();
        String name = create.name();
        return name == null
                ? Optional.empty()
                : names.find(create.table())
                        .flatMap(table -> names.catalog().index(table.schemaOid(), name))
                        .map(_ -> "relation \"" + name + '"');
    }

    private static Optional<String> existingRelation(
            QualifiedName name, Ddl.Persistence persistence, CatalogNamespace names) {
        if (persistence == Ddl.Persistence.TEMPORARY) return Optional.empty();
        names.requireThisDatabase(name);
        return Optional.ofNullable(name.schema())
                .or(() -> names.existingSearchPath().stream().findFirst())
                .flatMap(schema -> names.catalog().schema(schema))
                .flatMap(schema -> names.catalog().relation(schema.oid(), name.name()))
                .map(_ -> "relation \"" + name.name() + '"');
    }

    /// The replay begins and ends its transaction itself. A query that `isAlone` in its transaction
    /// and cannot write will never be part of a record.
    static boolean needsStep(PlannedStatement statement, boolean isAlone) {
        Statement syntax = statement.syntax();
        if (syntax instanceof TransactionControl)
            return syntax instanceof TransactionControl.Savepoint
                    || syntax instanceof TransactionControl.Release
                    || syntax instanceof TransactionControl.RollbackTo
                    || syntax instanceof TransactionControl.SetConstraints;
        return !(syntax instanceof Command.Show
                || syntax instanceof Command.Prepare
                || syntax instanceof Command.Deallocate
                || (isAlone && statement.hasNoEffect()));
    }

    /// What a transaction that writes cannot have: it depends on more than its own statements.
    static Optional<String> obstacle(PlannedStatement statement) {
        Statement syntax = statement.syntax();
        if (statement.runsInBatches()) return Optional.of("capstan.batch_rows");
        if (syntax instanceof Command.Explain) return Optional.of("EXPLAIN");
        if (syntax instanceof Command.Execute) return Optional.of("EXECUTE");
        if (syntax instanceof Command.DeclareCursor
                || syntax instanceof Command.Fetch
                || syntax instanceof Command.CloseCursor) return Optional.of("cursors");
        return syntax instanceof Command.CopyTo || syntax instanceof Command.CopyTableTo
                ? Optional.of("COPY")
                : Optional.empty();
    }

    static boolean writesConsistentTable(BoundStatement statement) {
        return statement.needs().stream()
                .anyMatch(need ->
                        need.writesOrLocks()
                                && need.relation() instanceof StoredTable table
                                && !table.definition().storage().isTemporary()
                                && table.definition().storage().keyspace().transactional());
    }

    /// Without those that say how a statement runs, instead of what it means.
    static SortedMap<String, String> settingsToRecord(Map<String, String> effective) {
        SortedMap<String, String> kept = new TreeMap<>(effective);
        kept.keySet()
                .removeIf(name ->
                        (name.startsWith("capstan.") && !name.equals("capstan.statement_memory"))
                                || name.matches(
                                        "(default_)?transaction_\\w+|\\w+_timeout|log_\\w+"));
        return kept;
    }
}
