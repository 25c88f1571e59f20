package io.capstan.sql.session;

import io.capstan.core.transaction.Isolation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.replication.ReplicationCommand;
import io.capstan.sql.replication.ReplicationCommand.CreateSlot;
import io.capstan.sql.replication.ReplicationCommand.DropSlot;
import io.capstan.sql.replication.ReplicationCommand.IdentifySystem;
import io.capstan.sql.replication.ReplicationCommand.Snapshot;
import io.capstan.sql.replication.ReplicationCommand.Start;
import io.capstan.sql.replication.StreamOptions;
import io.capstan.sql.store.KvException;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a command of the replication protocol. Unlike SQL it has no transaction, and no
/// `statement_timeout`.
final class ReplicationStatement implements ParsedStatement, PreparedStatement {
    private final EngineSession session;
    private final SessionContext context;
    private final ReplicationChannel channel;
    private final ReplicationCommand command;

    ReplicationStatement(
            EngineSession session, ReplicationChannel channel, ReplicationCommand command) {
        this.session = session;
        this.channel = channel;
        this.command = command;
        context = session.context();
    }

    @Override
    public PreparedStatement prepare(List<Integer> parameterOids) {
        throw new SqlException(
                SqlState.PROTOCOL_VIOLATION,
                "extended query protocol not supported for replication commands");
    }

    @Override
    public PreparedStatement prepareOnce() {
        return this;
    }

    @Override
    public List<SqlType> parameterTypes() {
        return List.of();
    }

    @Override
    public Optional<List<ResultColumn>> columns() {
        return switch (command) {
            case IdentifySystem _ ->
                    Optional.of(
                            List.of(
                                    text("systemid"),
                                    new ResultColumn("timeline", SqlType.INT4, 0, 0),
                                    text("xlogpos"),
                                    text("dbname")));
            case CreateSlot _ ->
                    Optional.of(
                            Stream.of(
                                            "slot_name",
                                            "consistent_point",
                                            "snapshot_name",
                                            "output_plugin")
                                    .map(ReplicationStatement::text)
                                    .toList());
            case DropSlot _, Start _ -> Optional.empty();
        };
    }

    private static ResultColumn text(String name) {
        return new ResultColumn(name, SqlType.TEXT, 0, 0);
    }

    @Override
    public Portal bind(@Nullable Object[] parameters) {
        return new Portal() {
            private boolean hasRun;

            @Override
            public void markLastBeforeSync() {}

            @Override
            public @Nullable Object @Nullable [] next() {
                if (hasRun) return null;
                hasRun = true;
                try {
                    return run();
                } catch (KvException | MalformedDataException failure) {
                    throw StoreErrors.translate(failure, context.database());
                }
            }

            @Override
            public String commandTag() {
                return switch (command) {
                    case IdentifySystem _ -> "IDENTIFY_SYSTEM";
                    case CreateSlot _ -> "CREATE_REPLICATION_SLOT";
                    case DropSlot _ -> "DROP_REPLICATION_SLOT";
                    case Start _ -> "START_REPLICATION";
                };
            }

            @Override
            public void close() {}
        };
    }

    private @Nullable Object @Nullable [] run() {
        if (session.transactionStatus() == TransactionStatus.FAILED)
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        context.access().beginStatement();
        context.slots().requireRight();
        switch (command) {
            case IdentifySystem _ -> {
                long position =
                        session.runner()
                                .run(
                                        StatementRunner.Mode.PLANNING,
                                        context.slots()::currentPosition);
                return new Object[] {
                    Long.toUnsignedString(context.slots().systemId()),
                    1L,
                    LogPosition.text(position),
                    context.database().name()
                };
            }
            case CreateSlot create -> {
                return create(create);
            }
            case DropSlot drop -> {
                if (session.transactionStatus() == TransactionStatus.IDLE)
                    context.activity().runWithoutTransaction();
                context.slots().drop(drop.name(), drop.waits());
            }
            case Start start -> stream(start);
        }
        return null;
    }

    private @Nullable Object[] create(CreateSlot create) {
        if (create.snapshot() == Snapshot.EXPORT)
            requireNoBlock("CREATE_REPLICATION_SLOT ... (SNAPSHOT 'export')");
        if (create.snapshot() == Snapshot.USE
                && (!context.state().isInBlock()
                        || context.settings().isolation() != Isolation.SNAPSHOT
                        || context.state().hasSnapshotOrSavepoint()))
            throw new SqlException(
                    SqlState.INVALID_TRANSACTION_STATE,
                    "CREATE_REPLICATION_SLOT ... (SNAPSHOT 'use') must be the first command of a transaction with REPEATABLE READ");
        ReplicationSlot slot =
                context.slots().create(create.name(), create.plugin(), create.isTemporary());
        long snapshot = LogPosition.completeUntil(slot.confirmed()).value();
        if (create.snapshot() != Snapshot.NOTHING) context.activity().noteExport(snapshot);
        String identifier = SharedSnapshots.identifierOf(snapshot);
        if (create.snapshot() == Snapshot.USE) {
            var _ = SharedSnapshots.use(identifier, context);
        }
        return new Object[] {
            slot.name(),
            LogPosition.text(slot.confirmed()),
            create.snapshot() == Snapshot.EXPORT ? identifier : null,
            ReplicationSlot.PLUGIN
        };
    }

    private void stream(Start start) {
        requireNoBlock("START_REPLICATION");
        context.activity().forgetExports();
        context.activity().runWithoutTransaction();
        var reader =
                new SlotReader(
                        context, session.runner(), start.slot(), StreamOptions.of(start.options()));
        new SlotSender(
                        context.environment(),
                        channel,
                        reader,
                        context.settings().parsed().walSenderTimeoutMillis())
                .run(start.position());
    }

    private void requireNoBlock(String what) {
        if (context.state().isInBlock())
            throw SqlErrors.of(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "%s cannot run inside a transaction block",
                    what);
    }
}
