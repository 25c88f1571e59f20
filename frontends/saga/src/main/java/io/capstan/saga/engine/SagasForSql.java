package io.capstan.saga.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.saga.file.MalformedFileException;
import io.capstan.saga.file.SagaFile;
import io.capstan.saga.json.JsonValues;
import io.capstan.saga.store.SagaId;
import io.capstan.saga.store.SagaListing;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Lets SQL start and show the engine's sagas.
public record SagasForSql(SagaEngine engine) implements SqlSagas {
    @Override
    public Runnable start(Start saga, KvTransaction transaction, boolean plansSql) {
        if (saga.definition().length() + (long) saga.input().length() > SagaFile.MAX_BYTES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the definition and input of a saga can have at most %s characters",
                    SagaFile.MAX_BYTES);
        if (!(JsonValues.tryParse(saga.input()).orElse(null) instanceof SagaValue.Fields given))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "the input of a saga must be a JSON object");
        try {
            SagaFile file = parse(saga, saga.database());
            SagaValue.Fields input = file.input(given);
            return call(() ->
                    engine.runAtCommit(
                            transaction,
                            saga,
                            file.definition(),
                            name -> parse(saga, name).definition(),
                            input,
                            plansSql));
        } catch (MalformedFileException mistake) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "line " + mistake.line() + " of the saga: " + mistake.getMessage());
        }
    }

    @Override
    public List<Saga> find(String databaseId, String id) {
        return call(() -> engine.findIn(databaseId, id)).stream().map(SagasForSql::row).toList();
    }

    @Override
    public void list(String databaseId, Optional<String> owner, Consumer<Saga> each) {
        Bytes next = Bytes.EMPTY;
        do {
            Bytes after = next;
            SagaListing page = call(() -> engine.list(owner, false, after, Integer.MAX_VALUE));
            page.sagas().stream()
                    .filter(saga -> SagaId.parse(saga.id()).isVisibleIn(databaseId))
                    .forEach(saga -> each.accept(row(saga)));
            next = page.next();
        } while (!next.isEmpty());
    }

    private static SagaFile parse(Start saga, String database) {
        return SagaFile.parse(saga.definition().getBytes(UTF_8), database);
    }

    private static Saga row(SagaStatus saga) {
        var steps = new StringJoiner(",", "[", "]");
        for (StepStatus step : saga.steps()) {
            Map<String, Object> fields = new TreeMap<>();
            fields.put("name", step.name());
            fields.put("state", step.state().name().toLowerCase(Locale.ROOT));
            fields.put("attempts", step.attempts());
            if (!step.error().isEmpty()) fields.put("error", step.error());
            step.result().ifPresent(result -> fields.put("result", result));
            steps.add(SagaValue.fields(fields).toJson());
        }
        // SQL's text has no zero byte, which a service's answer may have.
        return new Saga(
                SagaId.parse(saga.id()).name(),
                saga.name(),
                saga.owner(),
                saga.state().name().toLowerCase(Locale.ROOT),
                saga.needsDecision(),
                saga.detail().replace('\0', ' '),
                saga.started().toEpochMilli(),
                saga.updated().toEpochMilli(),
                steps.toString());
    }

    /// No failure leaves a saga in doubt, because only the caller's commit stores it.
    private static <T> T call(Supplier<T> request) {
        try {
            return request.get();
        } catch (CapstanException failure) {
            throw new SqlException(
                    failure.code().map(SagasForSql::state).orElse(SqlState.CANNOT_CONNECT_NOW),
                    String.valueOf(failure.getMessage()));
        }
    }

    private static SqlState state(ErrorCode code) {
        if (code == ErrorCode.INVALID_SAGA) return SqlState.INVALID_PARAMETER_VALUE;
        if (code == ErrorCode.SAGA_EXISTS) return SqlState.UNIQUE_VIOLATION;
        return code == ErrorCode.OVERLOADED
                ? SqlState.INSUFFICIENT_RESOURCES
                : SqlState.CANNOT_CONNECT_NOW;
    }
}
