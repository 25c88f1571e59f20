package io.capstan.sql.session;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.api.Portal;
import io.capstan.sql.store.KvException;
import io.capstan.sql.type.Values;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One run of a prepared statement.
final class StatementPortal implements Portal {
    private final PlannedStatement statement;
    private final String query;
    private final SessionContext context;
    private @Nullable Object[] parameters;
    private long parameterBytes;
    private boolean ended;
    private @Nullable StatementResult result;
    private boolean lastBeforeSync;

    StatementPortal(
            PlannedStatement statement,
            String query,
            @Nullable Object[] parameters,
            SessionContext context) {
        this.statement = statement;
        this.query = query;
        this.parameters = parameters;
        this.context = context;
        for (Object value : parameters) parameterBytes += Values.sizeBytes(value);
        context.accounting().opened(this);
    }

    /// The size of its parameters and of the rows that wait for the client.
    long heldBytes() {
        return parameterBytes + (result == null ? 0 : result.bufferedBytes());
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    public void markLastBeforeSync() {
        lastBeforeSync = true;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        @Nullable Object[] row = null;
        try {
            row = startOrResume().next();
            return row;
        } catch (KvException | MalformedDataException failure) {
            throw StoreErrors.translate(failure, context.database());
        } finally {
            if (row == null) {
                context.deadline().stop();
                context.sequences().endStatement();
                end();
            }
        }
    }

    private StatementResult startOrResume() {
        context.activity().begin(query);
        if (result == null) {
            context.forgetClusterActivity();
            context.deadline().start();
            result = statement.run(parameters, lastBeforeSync);
        } else {
            context.state().requireNotFailed();
            context.deadline().resume();
        }
        return result;
    }

    @Override
    public String commandTag() {
        return Objects.requireNonNull(result).tag();
    }

    @Override
    public void close() {
        if (result != null) result.close();
        if (!ended) end();
    }

    private void end() {
        ended = true;
        parameters = new Object[0];
        context.accounting().recount();
    }
}
