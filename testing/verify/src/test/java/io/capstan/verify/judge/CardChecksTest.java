package io.capstan.verify.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.judge.ModeCheck;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.ClientOperation.Result;
import io.capstan.recording.operation.RunHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checks of a front end's card, on histories without versions.
class CardChecksTest {
    private static final Guarantees TABLE =
            ((ParseResult.Value<Guarantees>) Guarantees.of(TablePolicy.DEFAULT)).value();

    private final RunHistory history = new RunHistory();
    private long nanos;

    @Test
    void aStaleReadBreaksOnlyTheModesThatForbidIt() {
        write("m-k", "old", Result.OK);
        write("m-k", "new", Result.OK);
        read("m-k", "old");
        assertThat(verdict(Consistency.EVENTUAL, false)).isEqualTo("valid");
        assertThat(verdict(new Consistency.Bounded(Duration.ofHours(1)), false)).isEqualTo("valid");
        assertThat(verdict(new Consistency.Bounded(Duration.ofMillis(1)), false))
                .isEqualTo("violated");
        assertThat(verdict(Consistency.EVENTUAL, true)).isEqualTo("violated");
        assertThat(verdict(Consistency.READ_YOUR_WRITES, false)).isEqualTo("violated");
        assertThat(verdict(Consistency.LINEARIZABLE, false)).isEqualTo("violated");
    }

    @Test
    void noModeMayShowARefusedWrite() {
        write("m-k", "refused", Result.REFUSED);
        read("m-k", "refused");
        assertThat(verdict(Consistency.EVENTUAL, false)).isEqualTo("violated");
    }

    @Test
    void noModeMayLoseTheLastWrite() {
        write("m-k", "old", Result.OK);
        write("m-k", "new", Result.OK);
        history.markQuiescent(nanos);
        read("m-k", "old");
        assertThat(verdict(Consistency.EVENTUAL, false)).isEqualTo("violated");
    }

    @Test
    void aModeThatHasReadNothingIsNotValid() {
        write("other-k", "v", Result.OK);
        read("other-k", "v");
        assertThat(verdict(Consistency.EVENTUAL, false)).isEqualTo("unknown");
    }

    @Test
    void aPairMustBeWholeInTheEnd() {
        write("pair-1", "v", Result.UNKNOWN);
        read("pair-1", PairCheck.TORN);
        assertThat(PairCheck.check(history).label()).isEqualTo("violated");
        read("pair-1", "v");
        assertThat(PairCheck.check(history).label()).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource({"0, violated", "1, valid", "2, valid", "3, violated"})
    void onlyAnUnknownIncrementMayCountOrNot(String total, String verdict) {
        for (Result result : List.of(Result.OK, Result.REFUSED, Result.UNKNOWN))
            write(IncrementCheck.KEY, "1", result);
        read(IncrementCheck.KEY, total);
        assertThat(IncrementCheck.check(history).label()).isEqualTo(verdict);
    }

    private String verdict(Consistency level, boolean seesAcknowledged) {
        return new ModeCheck(
                        TABLE, new AccessMode("m", level, seesAcknowledged, true), Duration.ZERO)
                .check(history, new CheckLimits(CheckLimits.STEPS_PER_KEY, 1 << 24, () -> false))
                .label();
    }

    private void write(String key, String value, Result result) {
        add(ClientOperation.Kind.PUT, key, Optional.of(value), result, Optional.empty());
    }

    private void read(String key, String value) {
        add(ClientOperation.Kind.GET, key, Optional.empty(), Result.OK, Optional.of(value));
    }

    private void add(
            ClientOperation.Kind kind,
            String key,
            Optional<String> written,
            Result result,
            Optional<String> found) {
        nanos += 1_000_000_000;
        var operation =
                new ClientOperation(
                        1,
                        1,
                        kind,
                        RunHistory.TABLE,
                        key,
                        Optional.empty(),
                        written,
                        written.isPresent() ? Consistency.LINEARIZABLE : Consistency.EVENTUAL,
                        nanos);
        int number = history.begin(operation);
        operation.complete(result, found, HybridTime.ZERO, ++nanos);
        history.end(number, "", 1);
    }
}
