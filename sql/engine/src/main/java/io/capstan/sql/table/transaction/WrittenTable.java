package io.capstan.sql.table.transaction;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IdentityFault;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteCatalogs;
import io.capstan.sql.table.transaction.PublishedWrites.Kind;
import io.capstan.sql.table.transaction.PublishedWrites.Write;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether slots can send what a commit, which leads from the catalog `before` to `after`,
/// has written to one table.
///
/// A slot has only each row's last state, so for each publication it sends all these writes by one
/// [TableDescription], or none of them.
///
/// Invariant: a write is sent if and only if the publication had the table when it was made.
///
/// @param writes in their order, at least one
/// @param transientStorage the table's storage ids that have transient rows
record WrittenTable(
        SqlCatalog before,
        SqlCatalog after,
        int oid,
        List<Write> writes,
        List<Integer> transientStorage) {

    /// That of the last write, if slots send the table otherwise by it than by `after`, and if the
    /// table has the same filters in it.
    Optional<SqlCatalog> writeCatalog() {
        SqlCatalog last = catalogOf(writes.getLast());
        boolean differs = false;
        for (String publication : publications()) {
            TableDescription sent = sentBy(last, publication);
            TableDescription later = describe(after, publication);
            if (sent != null && later != null && !sent.hasSameRowsAs(later))
                return Optional.empty();
            differs |= !Objects.equals(sent, later);
        }
        if (!differs) return Optional.empty();
        // It takes no room, however many tables a restored dump fills before it publishes them.
        return Optional.of(isUnpublishedIn(last) && isUnpublishedIn(before) ? before : last);
    }

    private boolean isUnpublishedIn(SqlCatalog catalog) {
        return publications().stream().allMatch(each -> describe(catalog, each) == null);
    }

    /// Null if a slot that is given this catalog sends nothing of the table.
    private @Nullable TableDescription sentBy(SqlCatalog sending, String publication) {
        return describe(sending, publication) == null || describe(after, publication) == null
                ? null
                : describe(describing(sending), publication);
    }

    private SqlCatalog describing(SqlCatalog sending) {
        return WriteCatalogs.describing(oid, before, sending, after);
    }

    /// Throws unless a slot sends the writes rightly by this catalog.
    void requireSendableBy(SqlCatalog sending) {
        for (String publication : publications()) {
            TableDescription sent = sentBy(sending, publication);
            String cause = obstacleOfWrites(publication, sent);
            if (cause == null && sent != null) cause = obstacleOfCommit(publication);
            if (cause != null)
                throw refusal(
                        SqlErrors.format(
                                "publication \"%s\" cannot send the writes to table \"%s\", because their transaction also %s",
                                publication, name(), cause));
            if (sent != null) requireIdentity(describing(sending));
        }
    }

    private @Nullable String obstacleOfCommit(String publication) {
        if (before.entry(oid).isEmpty()) return null;
        PublishedTable table = PublishedTable.find(before, List.of(publication), oid).orElse(null);
        PublishedTable later = PublishedTable.find(after, List.of(publication), oid).orElseThrow();
        // A slot compares new storage only with storage that it has followed.
        if (table == null)
            return before.table(oid).storage().id() == later.stored().storage().id()
                            || isTruncated(later.shown().oid())
                    ? null
                    : "adds the table to it, and rewrites the table";
        if (table.shown().oid() != later.shown().oid() || !table.filters().equals(later.filters()))
            return "changes how the table is published";
        if (losesTransientRows(table, later))
            return "deletes rows that it has written, and rewrites the table";
        if (table.stored().storage().id() == later.stored().storage().id()
                || isTruncated(table.shown().oid())
                || table.keepsKey(before, later, after)
                || (table.isEmptiedOrFilled(before, after)
                        && table.columns().equals(later.columns()))) return null;
        return "rewrites the table, which has no lasting key as its replica identity";
    }

    /// A slot reads them only from the last storage. It cannot tell them from updated rows if that
    /// has copies.
    private boolean losesTransientRows(PublishedTable table, PublishedTable later) {
        int id = later.stored().storage().id();
        if (id == table.stored().storage().id() || isTruncated(table.shown().oid())) return false;
        // A partition that is truncated alone is sent as the difference of its rows.
        if (isTruncated(oid)) return !transientStorage.isEmpty();
        boolean isFilled = table.isEmptiedOrFilled(before, after);
        return transientStorage.stream().anyMatch(each -> each != id || !isFilled);
    }

    private @Nullable String obstacleOfWrites(String publication, @Nullable TableDescription sent) {
        boolean isErased = false;
        for (Write write : writes.reversed()) {
            String cause = obstacle(write, isErased, describe(catalogOf(write), publication), sent);
            if (cause != null) return cause;
            isErased |= write.kind() == Kind.TRUNCATION;
        }
        return null;
    }

    /// A write `isErased` if a truncation follows it.
    private @Nullable String obstacle(
            Write write,
            boolean isErased,
            @Nullable TableDescription written,
            @Nullable TableDescription sent) {
        if (written == null)
            return sent == null ? null : "writes the table while it is not in the publication";
        if (before.entry(oid).isEmpty() && before.entry(written.shownOid()).isEmpty())
            return obstacleToNewTable(written, sent);
        if (sent == null) return "takes the table out of it";
        if (!written.hasSameRowsAs(sent)) return "changes how the table is published";
        if (isErased)
            return write.kind() == Kind.TRUNCATION
                            || sent.filters().containsKey(Publication.Action.TRUNCATE)
                    ? null
                    : "truncates the table, which the publication does not send";
        return switch (write.kind()) {
            case TRUNCATION -> written.obstacleToTruncation(sent);
            case INSERT -> written.obstacleToInsert(sent);
            case NEW_VALUE -> written.obstacleToNewValue(write.column(), sent);
            case UPDATE_OR_DELETION ->
                    isTruncated(sent.shownOid())
                            ? written.obstacleToRow(sent)
                            : written.obstacleToUpdateOrDeletion(sent);
        };
    }

    /// No subscriber has rows of it yet, so it may change its shape, or be dropped. But a
    /// subscriber can have another table of its later name.
    private @Nullable String obstacleToNewTable(
            TableDescription written, @Nullable TableDescription sent) {
        if (sent == null) return after.entry(oid).isEmpty() ? null : "takes the table out of it";
        if (!written.filters().equals(sent.filters())) return "changes how the table is published";
        if (!sent.name().equals(written.name()) && isNameOfAnother(sent))
            return "gives the table the name of another";
        return written.obstacleToHiddenColumns(sent);
    }

    private boolean isNameOfAnother(TableDescription sent) {
        TableDefinition shown = after.table(sent.shownOid());
        return before.relation(shown.schemaOid(), shown.name())
                .filter(other -> other.oid() != shown.oid())
                .isPresent();
    }

    /// Of a new or truncated table, a slot sends only inserts.
    private void requireIdentity(SqlCatalog sending) {
        TableDefinition table = sending.table(oid);
        if (writes.stream().noneMatch(write -> write.kind() == Kind.UPDATE_OR_DELETION)
                || before.entry(oid).isEmpty()
                || isTruncated(oid)
                || IdentityFault.of(sending, table, Publication.Action.UPDATE).isEmpty()
                || IdentityFault.of(sending, table, Publication.Action.DELETE).isEmpty()) return;
        throw refusal(
                SqlErrors.format(
                        "cannot publish the updates and deletions of table \"%s\", because their transaction leaves it without a suitable replica identity",
                        table.name()));
    }

    private static SqlException refusal(String message) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message)
                .withHint("Write the rows and change the schema in two transactions.");
    }

    private String name() {
        return Stream.of(before, after, catalogOf(writes.getLast()))
                .flatMap(catalog -> catalog.object(TableDefinition.class, oid).stream())
                .findFirst()
                .orElseThrow()
                .name();
    }

    private boolean isTruncated(int tableOid) {
        return Publication.isTruncated(before, after, tableOid);
    }

    /// Also those that the commit drops or renames, since a later one can take their name.
    private List<String> publications() {
        return Stream.of(before, after)
                .flatMap(catalog -> catalog.objects(Publication.class).stream())
                .map(Publication::name)
                .distinct()
                .toList();
    }

    private SqlCatalog catalogOf(Write write) {
        return Objects.requireNonNullElse(write.edited(), before);
    }

    private @Nullable TableDescription describe(SqlCatalog catalog, String publication) {
        return TableDescription.of(catalog, publication, oid).orElse(null);
    }
}
