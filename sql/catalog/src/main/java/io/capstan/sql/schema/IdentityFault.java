package io.capstan.sql.schema;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Why a table must refuse updates or deletions: its subscribers could not find the changed row.
public enum IdentityFault {
    /// A row filter uses a column outside the [ReplicaIdentity].
    FILTER,
    /// A column list lacks a column of the identity.
    COLUMN_LIST,
    NO_IDENTITY;

    /// The first in the order above. A partitioned table has none, but its partitions can.
    public static Optional<IdentityFault> of(
            SqlCatalog catalog, TableDefinition table, Publication.Action action) {
        if (!catalog.hasPublications() || table.isPartitioned()) return Optional.empty();
        ReplicaIdentity identity = ReplicaIdentity.of(catalog, table);
        return Publication.including(catalog, table).stream()
                .filter(publication -> publication.actions().contains(action))
                .flatMap(publication -> in(catalog, publication, table, identity).stream())
                .min(Comparator.naturalOrder());
    }

    private static Optional<IdentityFault> in(
            SqlCatalog catalog,
            Publication publication,
            TableDefinition table,
            ReplicaIdentity identity) {
        TableDefinition shown = publication.shownFor(catalog, table);
        PublicationTable member = publication.member(catalog, shown.oid()).orElse(null);
        if (member != null) {
            // A partition has the columns of its parent under other numbers.
            List<String> key = names(table, identity.columns());
            if (!identity.isFull() && !key.containsAll(names(shown, member.filterColumns())))
                return Optional.of(FILTER);
            if (!member.columns().isEmpty()
                    && (identity.isFull() || !names(shown, member.columns()).containsAll(key)))
                return Optional.of(COLUMN_LIST);
        }
        return identity.isFull() || identity.isKey() ? Optional.empty() : Optional.of(NO_IDENTITY);
    }

    private static List<String> names(TableDefinition table, List<Integer> numbers) {
        return numbers.stream().map(number -> table.column(number).name()).toList();
    }

    public SqlException refusal(String table, Publication.Action action) {
        boolean deletes = action == Publication.Action.DELETE;
        String start =
                (deletes ? "cannot delete from" : "cannot update") + " table \"" + table + '"';
        return switch (this) {
            case FILTER ->
                    new SqlException(SqlState.INVALID_COLUMN_REFERENCE, start)
                            .withDetail(
                                    "Column used in the publication WHERE expression is not part of the replica identity.");
            case COLUMN_LIST ->
                    new SqlException(SqlState.INVALID_COLUMN_REFERENCE, start)
                            .withDetail(
                                    "Column list used by the publication does not cover the replica identity.");
            case NO_IDENTITY ->
                    new SqlException(
                                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                    start
                                            + " because it does not have a replica identity and publishes "
                                            + (deletes ? "deletes" : "updates"))
                            .withHint(
                                    "To enable "
                                            + (deletes ? "deleting from" : "updating")
                                            + " the table, set REPLICA IDENTITY using ALTER TABLE.");
        };
    }
}
