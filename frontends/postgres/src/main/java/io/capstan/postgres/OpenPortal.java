package io.capstan.postgres;

import io.capstan.sql.api.Offer;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A portal of the extended protocol: it sends its rows in the formats that the client chose, as
/// many at a time as the client asks for.
final class OpenPortal {
    private enum State {
        NEW,
        SUSPENDED,
        DONE,
        FAILED
    }

    private final String name;
    private final PreparedStatement statement;
    private final Portal portal;
    private final FormatCodes formats;
    private final int sizeBytes;
    private State state = State.NEW;
    private final String text;
    private boolean owesDescription;

    /// Null unless the run was offered.
    private @Nullable Offer answer;

    OpenPortal(
            String name,
            PreparedStatement statement,
            Portal portal,
            FormatCodes formats,
            int sizeBytes,
            String text) {
        this.text = text;
        this.name = name;
        this.statement = statement;
        this.portal = portal;
        this.formats = formats;
        this.sizeBytes = sizeBytes;
    }

    /// The size of the message that created the portal, parameters included.
    int sizeBytes() {
        return sizeBytes;
    }

    boolean isUrgent() {
        return UrgentStatements.includes(text);
    }

    /// A run that has begun in the pool may hold files, and its next row may have to wait.
    boolean closesAtOnce() {
        return state == State.DONE
                || answer == Offer.COMPLETED
                || (state == State.NEW && answer == null);
    }

    boolean describesAtOnce(BooleanSupplier unnamedExecuteFollows) {
        return statement.knowsColumns()
                || (statement.isShort()
                        && (!statement.returnsRows() || startsNext(unnamedExecuteFollows)));
    }

    private boolean startsNext(BooleanSupplier unnamedExecuteFollows) {
        return state == State.NEW && name.isEmpty() && unnamedExecuteFollows.getAsBoolean();
    }

    /// Returns whether [#execute] may run on the loop, and makes the offer on which that depends.
    boolean offer(int maxRows, boolean syncFollows, PendingOffer offer) {
        if (state != State.NEW) return answer == Offer.COMPLETED;
        if (!statement.isShort()) return false;
        if (syncFollows && isUnlimited(maxRows)) portal.markLastBeforeSync();
        if (!isUnlimited(maxRows)) portal.expectRows(maxRows);
        offer.make(then ->
                portal.offer(given -> {
                    answer = given;
                    then.accept(given);
                }));
        return true;
    }

    private boolean isUnlimited(int maxRows) {
        return maxRows <= 0 || !statement.returnsRows();
    }

    /// If an Execute follows, the description waits for the first row. Reading that row also shows
    /// that the schema is current, which would otherwise take a round trip of its own.
    void describe(BooleanSupplier unnamedExecuteFollows, MessageWriter out) {
        if (!statement.returnsRows()) out.noData();
        else if (startsNext(unnamedExecuteFollows)) owesDescription = true;
        else out.rowDescription(columns(), formats);
    }

    private List<ResultColumn> columns() {
        if (!statement.returnsRows()) return List.of();
        return statement.columns().orElseThrow();
    }

    /// Sends at most `maxRows` rows, or all if that is not positive. Returns the command tag once
    /// the statement is complete.
    @Nullable String execute(
            int maxRows, boolean syncFollows, SqlSession session, MessageWriter out) {
        checkRunnable(session);
        if (state == State.DONE) return tagFor(0);
        boolean unlimited = isUnlimited(maxRows);
        boolean resumed = state == State.SUSPENDED;
        if (!resumed && answer == null && unlimited && syncFollows) portal.markLastBeforeSync();
        if (!unlimited || resumed) portal.expectRows(unlimited ? Integer.MAX_VALUE : maxRows);
        state = State.FAILED; // Stays if the statement throws.
        long limit = unlimited ? Long.MAX_VALUE : maxRows;
        long sent = sendRows(limit, session.typeContext(), out);
        state = sent == limit ? State.SUSPENDED : State.DONE;
        if (state == State.SUSPENDED) return null;
        return resumed ? tagFor(sent) : portal.commandTag();
    }

    private long sendRows(long limit, TypeContext context, MessageWriter out) {
        @Nullable Object[] row = portal.next();
        List<ResultColumn> columns = columns();
        if (owesDescription) out.rowDescription(columns, formats);
        owesDescription = false;
        long sent = 0;
        while (row != null) {
            out.dataRow(row, columns, formats, context);
            row = ++sent < limit ? portal.next() : null;
        }
        return sent;
    }

    private void checkRunnable(SqlSession session) {
        if (state != State.NEW && session.transactionStatus() == TransactionStatus.FAILED)
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction"
                            + " block");
        if (state == State.FAILED || (state == State.DONE && !statement.returnsRows()))
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "portal \"" + name + "\" cannot be run");
    }

    /// The tag counts only the rows of the last Execute.
    private String tagFor(long rows) {
        return portal.commandTag().replaceFirst("\\d+$", Long.toString(rows));
    }

    void close() {
        portal.close();
    }
}
