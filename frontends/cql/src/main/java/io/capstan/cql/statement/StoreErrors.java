package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.store.Level;
import io.capstan.cql.store.StoreFailure;
import io.capstan.cql.store.StoreOutcome;
import java.util.List;

/// The store's failures as errors of the protocol. An unknown outcome is always a timeout.
public final class StoreErrors {
    private StoreErrors() {}

    /// How the details of these errors begin.
    public static BodyWriter counts(Level level, int first, int second) {
        return new BodyWriter()
                .int16(List.of(Level.values()).indexOf(level))
                .int32(first)
                .int32(second);
    }

    /// The call, which now fails with a [CqlException].
    public static Promise<Nothing> translated(Promise<Nothing> call) {
        return call.recover(
                StoreFailure.class,
                failure -> {
                    requireDone(failure.outcome());
                    throw failure;
                });
    }

    public static void requireDone(StoreOutcome outcome) {
        switch (outcome) {
            case StoreOutcome.Done _ -> {}
            case StoreOutcome.Unavailable(Level level, int required, int alive) ->
                    throw new CqlException(
                            ErrorKind.UNAVAILABLE,
                            "Cannot achieve consistency level " + level,
                            counts(level, required, alive).toBytes());
            case StoreOutcome.Timeout timeout -> throw timedOut(timeout);
            case StoreOutcome.Overloaded(String message) ->
                    throw new CqlException(ErrorKind.OVERLOADED, message);
            case StoreOutcome.TableMissing(String table) ->
                    throw invalid(
                            "table {} does not exist; it was dropped while the statement ran",
                            table);
            case StoreOutcome.Invalid(String message) ->
                    throw new CqlException(ErrorKind.INVALID, message);
        }
    }

    public static CqlException timedOut(StoreOutcome.Timeout timeout) {
        var details = counts(timeout.level(), timeout.received(), timeout.required());
        if (timeout.step() == StoreOutcome.Step.READ)
            return new CqlException(
                    ErrorKind.READ_TIMEOUT,
                    "Operation timed out: " + timeout.reason(),
                    details.int8(0).toBytes());
        return new CqlException(
                ErrorKind.WRITE_TIMEOUT,
                "Operation timed out, and may take effect or not: " + timeout.reason(),
                details.string(timeout.step().name()).toBytes());
    }
}
