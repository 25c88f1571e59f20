package io.capstan.console.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The verdicts on histories whose answers the test chooses.
class RunningVerdictsTest {
    private final RunningVerdicts history =
            new RunningVerdicts(new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT));
    private HybridTime version = HybridTime.ZERO;

    private RunningVerdicts.Started begin(long process, ClientOperation.Kind kind) {
        return history.begin(0, process, kind, "n1");
    }

    private long end(RunningVerdicts.Started started, Result result) {
        version = version.plusMillis(1);
        return history.end(
                started,
                new Outcome.Done(
                        result, new ShardId(2), ReadPosition.atIndex(1, version), version));
    }

    private void writeAndJudge(int writes) {
        for (int i = 0; i < writes; i++) end(begin(1, ClientOperation.Kind.PUT), Result.WRITTEN);
        history.judge();
    }

    @Test
    void withoutASuccessThereIsNoVerdict() {
        history.end(begin(1, ClientOperation.Kind.PUT), new Outcome.Unknown("no answer"));
        history.judge();
        assertThat(history.verdicts()).isEmpty();
    }

    @Test
    void aRoundWaitsForItsLastAnswerAndItsViolationOutlastsIt() {
        writeAndJudge(1);
        RunningVerdicts.Started slowRead = begin(2, ClientOperation.Kind.GET);
        writeAndJudge(1_000);
        assertThat(history.verdicts().values())
                .hasSize(6)
                .hasOnlyElementsOfType(RunVerdict.Valid.class);

        assertThat(end(slowRead, new Result.Rows(List.of(), Bytes.EMPTY)))
                .as("staleness")
                .isPositive();
        writeAndJudge(1_000);
        writeAndJudge(1_000);
        assertThat(history.verdicts().get(Consistency.LINEARIZABLE))
                .isInstanceOf(RunVerdict.Violated.class);
        assertThat(history.judged()).isEqualTo(3_002);
        assertThat(history.operationsInMemory()).isLessThan(1_000);
    }
}
