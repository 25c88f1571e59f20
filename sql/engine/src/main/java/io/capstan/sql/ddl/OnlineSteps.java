package io.capstan.sql.ddl;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.error.Notice;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.OnlineTable;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.write.WriteContext;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs the transactions of a statement that changes indexes while writers go on.
///
/// Invariant: at most two definitions of a table have writers that can commit, the present one and
/// the one before it. So a step first waits for the writers of the earlier one, and excludes those
/// that it could not see. Only the exclusion is needed for safety.
///
/// Rae et al., Online, Asynchronous Schema Change in F1 (2013), section 3.
public final class OnlineSteps {

    /// Why a session was opened.
    public enum Origin {
        USER,
        /// A node continues the build of a session that has died.
        ABANDONED_BUILD,
        /// A node gives a vector index new centres.
        OUTGROWN_INDEX
    }

    /// What the steps need of their session.
    public interface Session {

        WriteContext context();

        Database database();

        Origin origin();

        SessionAccess access();

        void notice(Notice notice);

        /// Runs `work` in a READ COMMITTED transaction, which it commits or rolls back. It repeats
        /// the work after a conflict.
        <T> T transact(Supplier<T> work);

        /// The other sessions of the database, on all nodes that answer.
        List<SessionReport> otherSessions();

        void sleep(long millis);
    }

    /// Ends a step that has to wait, because it must hold no locks meanwhile.
    private static final class EarlierWriters extends RuntimeException {
        final transient OnlineTable table;

        EarlierWriters(OnlineTable table) {
            super(null, null, false, false);
            this.table = table;
        }
    }

    private final Session session;

    OnlineSteps(Session session) {
        this.session = session;
    }

    static void requireNoEarlierWriters(WriteContext context, TableDefinition table) {
        var online = new OnlineTable(context.transaction().database(), table);
        if (online.admitsEarlierWriters()) throw new EarlierWriters(online);
    }

    /// `waitPhase` is what the progress shows during a wait for writers.
    <T> T run(String waitPhase, Supplier<T> step) {
        return run(waitPhase, () -> {}, step);
    }

    /// `whileWaiting` runs often during such a wait.
    <T> T run(String waitPhase, Runnable whileWaiting, Supplier<T> step) {
        while (true) {
            try {
                return session.transact(step);
            } catch (EarlierWriters earlier) {
                new OpenWriters(session, earlier.table).await(waitPhase, whileWaiting);
                earlier.table.excludeEarlierWriters();
            }
        }
    }

    /// Changes the catalog within a step, and builds the indexes that the change has added.
    <T> T edit(Function<SchemaEdit, T> change) {
        SqlTransaction transaction = session.context().transaction();
        SchemaEdit edit =
                transaction
                        .schema()
                        .runSchemaStatement(
                                true,
                                () ->
                                        new SchemaEdit(
                                                session.context(),
                                                session.access(),
                                                session::notice));
        return transaction
                .schema()
                .runEdits(() -> {
                    T result = change.apply(edit);
                    new StorageUpdate(edit).run();
                    new Comments(edit).removeOrphans();
                    edit.cards().notices().forEach(edit::notice);
                    return result;
                });
    }
}
