package io.capstan.sql.api;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.notification.Notification;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state of one connection: settings, prepared statements and the current transaction.
///
/// Outside a transaction block, all statements between two calls of [#sync] form one implicit
/// transaction.
public interface SqlSession {
    /// Parses any number of statements. A syntax error in one of them fails the whole call.
    List<ParsedStatement> parse(String text);

    /// Does what [#parse] and [ParsedStatement#prepare] do, if the text is one statement and that
    /// takes neither a wait nor long. Else returns null, without any effect. Null `parameterOids`
    /// stand for [ParsedStatement#prepareOnce].
    default @Nullable PreparedStatement prepareShort(
            String text, @Nullable List<Integer> parameterOids) {
        return null;
    }

    /// The same for a statement that gets no name. It may share its plan with earlier ones.
    default @Nullable PreparedStatement prepareShortUnnamed(
            String text, @Nullable List<Integer> parameterOids) {
        return prepareShort(text, parameterOids);
    }

    /// The query of one value that calls the built-in function with this oid on its parameters.
    default PreparedStatement prepareCall(int functionOid) {
        throw SqlException.unsupported("the fast-path function call");
    }

    /// The named statements, in a map that the protocol may change. It shares them with `PREPARE`,
    /// `EXECUTE`, `DEALLOCATE` and `DISCARD`.
    Map<String, PreparedStatement> preparedStatements();

    /// If DECLARE has made a cursor of this name: the statement that fetches its unread rows.
    default Optional<PreparedStatement> declaredCursor(String name) {
        return Optional.empty();
    }

    /// Closes the cursor of this name, if DECLARE has made one.
    default void closeCursor(String name) {}

    /// Commits the implicit transaction, if one is open.
    void sync();

    /// Offers the next [#sync], by the rules of [Portal#offer]. A failure is thrown by [#sync].
    default void offerSync(Consumer<Offer> then) {
        then.accept(Offer.DECLINED);
    }

    /// Rolls back the implicit transaction, or marks the block as failed. The protocol calls it for
    /// every error that it reports, whether the engine or the protocol found it.
    void fail();

    TransactionStatus transactionStatus();

    /// The next notification for the client, or null. Only between transactions; it never waits.
    /// Throws once notifications are lost, and the protocol must then close the connection.
    default @Nullable Notification nextNotification() {
        return null;
    }

    /// The store's transaction of the open block. What the caller reads and writes there commits
    /// together with the block's statements, and is not checked against the user's grants.
    KvTransaction storeTransaction();

    /// The settings that reading and printing values depends on, such as the time zone.
    TypeContext typeContext();

    /// How long the client may now stay silent before its connection is closed; 0 means no limit.
    /// This is `idle_in_transaction_session_timeout` in a block, otherwise `idle_session_timeout`.
    long idleTimeoutMillis();

    /// `statement_timeout`, which also limits the wait for a thread; 0 means no limit.
    default long statementTimeoutMillis() {
        return 0;
    }

    /// Whether other sessions may be waiting for this one. False only if it holds no lock.
    default boolean mayHoldLocks() {
        return transactionStatus() != TransactionStatus.IDLE;
    }

    /// Rolls back what is open.
    void close();
}
