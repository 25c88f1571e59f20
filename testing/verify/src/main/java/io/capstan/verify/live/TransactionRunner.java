package io.capstan.verify.live;

import io.capstan.checker.history.Value;
import io.capstan.client.net.Table;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.transaction.Isolation;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.transaction.TransactionWorkload;
import io.capstan.verify.transaction.TransactionWorkload.Program;
import java.util.function.Function;

/// Runs the transactions of one client through a protocol.
interface TransactionRunner extends AutoCloseable {
    /// `hasCurrentReads`: the reads must be in real-time order with all commits. Throws a
    /// `CapstanException` or a `WireFailure`.
    Value run(
            Program program,
            boolean hasCurrentReads,
            Function<TransactionWorkload.Rows, Value> body);

    @Override
    void close();

    /// The Java client, with its retries.
    record Native(ClientSessions sessions, Table table, Isolation isolation)
            implements TransactionRunner {
        @Override
        public Value run(
                Program program,
                boolean hasCurrentReads,
                Function<TransactionWorkload.Rows, Value> body) {
            return sessions.next()
                    .transact(
                            options(program, hasCurrentReads),
                            transaction -> body.apply(new TransactionRows(transaction, table)));
        }

        private TransactionOptions options(Program program, boolean hasCurrentReads) {
            TransactionOptions options =
                    TransactionOptions.DEFAULT
                            .withIsolation(isolation)
                            .withDeadline(ClientSessions.DEADLINE);
            if (!program.isReadOnly()) return options;
            return hasCurrentReads ? options.asReadOnly().asLinearizable() : options.asReadOnly();
        }

        @Override
        public void close() {
            sessions.close();
        }
    }

    /// SQL, without retries.
    record Sql(WireConnection connection, Isolation isolation) implements TransactionRunner {
        @Override
        public Value run(
                Program program,
                boolean hasCurrentReads,
                Function<TransactionWorkload.Rows, Value> body) {
            connection.chooseNode();
            return connection.call(session ->
                    ((SqlSession) session)
                            .transact(hasCurrentReads ? Isolation.SERIALIZABLE : isolation, body));
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
