package io.capstan.acceptance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanException;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.statement.StoreErrors;
import io.capstan.cql.store.Level;
import io.capstan.cql.store.StoreOutcome;
import io.capstan.dynamo.store.Storage;
import io.capstan.etcd.call.Keyspace;
import io.capstan.kernel.protocol.LeadershipRefusals;
import io.capstan.redis.cluster.Errors;
import io.capstan.sql.store.KvException;
import io.capstan.sqlstore.StoreFailures;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Takes every error code through every front end. A row has the SQLSTATE, CQL's error for a write,
/// DynamoDB's error and etcd's gRPC status.
class FrontEndErrorsTest {
    /// Codes for which a protocol has a more exact error than for their category.
    private static final Map<ErrorCode, String> EXCEPTIONS =
            Map.of(
                    ErrorCode.NO_ANSWER, "57P03 UNAVAILABLE SERVICE_UNAVAILABLE 14",
                    ErrorCode.RATE_LIMITED, "53400 OVERLOADED THROTTLING 8",
                    ErrorCode.DEADLOCK, "40P01 OVERLOADED TRANSACTION_CONFLICT 14",
                    ErrorCode.ROW_LOCKED, "55P03 OVERLOADED TRANSACTION_CONFLICT 14",
                    ErrorCode.TOO_MANY_PARTS, "54000 INVALID VALIDATION 8",
                    ErrorCode.LEVEL_UNAVAILABLE, "0A000 UNAVAILABLE VALIDATION 14",
                    ErrorCode.MALFORMED, "0A000 INVALID VALIDATION 3");

    private static String rowOfCategory(ErrorCode code) {
        return switch (code.category()) {
            case NO_MAJORITY -> "57P03 UNAVAILABLE SERVICE_UNAVAILABLE 14";
            case REPLICA_UNAVAILABLE, UNAVAILABLE -> "57P03 OVERLOADED SERVICE_UNAVAILABLE 14";
            case TIMED_OUT -> "57P03 WRITE_TIMEOUT SERVICE_UNAVAILABLE 14";
            case OVERLOADED -> "53000 OVERLOADED THROTTLING 8";
            case NO_SPACE -> "53100 INVALID LIMIT_EXCEEDED 8";
            case CONFLICT -> "40001 OVERLOADED TRANSACTION_CONFLICT 14";
            case INTERRUPTED -> "40001 OVERLOADED SERVICE_UNAVAILABLE 14";
            case MISSING_TABLE -> "40001 OVERLOADED RESOURCE_NOT_FOUND 14";
            case TOO_LARGE -> "54000 INVALID VALIDATION 3";
            case DENIED -> "42501 INVALID ACCESS_DENIED 7";
            case INVALID -> "0A000 INVALID VALIDATION 14";
        };
    }

    @Test
    void everyCodeHasItsErrorInEveryFrontEnd() {
        for (ErrorCode code : ErrorCode.values())
            assertThat(row(code))
                    .as(code.name())
                    .isEqualTo(EXCEPTIONS.getOrDefault(code, rowOfCategory(code)));
    }

    @Test
    void noFrontEndCallsAFullDiskUnavailableOrOverloaded() {
        assertThat(row(ErrorCode.DISK_FULL)).isEqualTo("53100 INVALID LIMIT_EXCEEDED 8");
    }

    @Test
    void redisCallsNoRefusalUnknownAndAdvisesARetryWhereThatIsSafe() {
        for (ErrorCode code : ErrorCode.values()) {
            String error = Errors.of(new Refusal(code, "why"), true).text();
            assertThat(error).doesNotStartWith(Errors.UNKNOWN);
            if (code.retry() == ErrorCode.Retry.SAFE)
                assertThat(error).startsWith(Errors.TRY_AGAIN);
        }
    }

    @Test
    void sqlGetsTheReasonAndTheRetryTime() {
        assertThat(
                        StoreFailures.translate(
                                        CapstanException.ofStep(TransactionFailure.staleSnapshot()))
                                .kind())
                .isEqualTo(KvException.Kind.STALE_SNAPSHOT);
        var busy = new Refusal(ErrorCode.OVERLOADED, "busy");
        assertThat(sql(Refusal.withRetryAfter(busy, 7)).retryAfter())
                .contains(Duration.ofMillis(7));
    }

    @Test
    void aRepeatedTransferKeepsTheSentenceThatEarlierNodesCompare() {
        var refused = LeadershipRefusals.alreadyLeader(new ReplicaId(2), new ShardId(7));
        assertThat(refused.message()).isEqualTo("r2 leads shard s7 already");
        assertThat(refused)
                .extracting(Refusal::reason, Refusal::subject)
                .containsExactly(Refusal.Reason.ALREADY_LEADER, "r2");
    }

    private static String row(ErrorCode code) {
        var refused = new Refusal(code, "why");
        return String.join(
                " ",
                sql(refused).kind().state().code(),
                cql(code),
                Storage.error(refused).type().name(),
                Integer.toString(Keyspace.statusOf(refused).code()));
    }

    private static KvException sql(Refusal refused) {
        return StoreFailures.translate(CapstanException.refused(refused));
    }

    private static String cql(ErrorCode code) {
        var write = new StoreOutcome.Timeout(Level.QUORUM, 1, 2, StoreOutcome.Step.SIMPLE, "why");
        try {
            StoreErrors.requireDone(StoreOutcome.ofRefusal(code, write, false));
            return "done";
        } catch (CqlException error) {
            return error.kind().name();
        }
    }
}
