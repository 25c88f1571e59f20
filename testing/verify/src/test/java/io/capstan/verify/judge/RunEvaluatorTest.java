package io.capstan.verify.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.judge.ExpectedGuarantees;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.record.FaultInterval;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The verdict on small histories.
class RunEvaluatorTest {
    private final RunHistory chronicle = new RunHistory();
    private final long writer = chronicle.newProcess();
    private final long reader = chronicle.newProcess();
    private long process = reader;
    private long now;

    private void write(String value, ClientOperation.Result result, long stamp) {
        perform(writer, ClientOperation.Kind.PUT, Optional.of(value), Consistency.LINEARIZABLE)
                .complete(result, Optional.empty(), new HybridTime(stamp), ++now);
        chronicle.end(chronicle.entries().size() - 1, "", 1);
    }

    private void read(String value, Consistency level, long stamp) {
        perform(process, ClientOperation.Kind.GET, Optional.empty(), level)
                .complete(
                        ClientOperation.Result.OK,
                        Optional.of(value),
                        new HybridTime(stamp),
                        ++now);
        chronicle.end(chronicle.entries().size() - 1, "", 1);
    }

    private ClientOperation perform(
            long process, ClientOperation.Kind kind, Optional<String> value, Consistency level) {
        ClientOperation operation =
                new ClientOperation(
                        1,
                        process,
                        kind,
                        RunHistory.TABLE,
                        "k",
                        Optional.empty(),
                        value,
                        level,
                        ++now);
        chronicle.begin(operation);
        return operation;
    }

    private RunVerdict judged(Consistency level) {
        return judged(level, "");
    }

    /// On a table with this level and these other options.
    private RunVerdict judged(Consistency level, String options) {
        return claim("consistency=" + level + options).check(chronicle, CheckLimits.standard());
    }

    private static ExpectedGuarantees claim(String options) {
        SortedMap<String, String> given = new TreeMap<>();
        for (String option : options.split(" ", -1)) {
            String[] pair = option.split("=", 2);
            given.put(pair[0], pair[1]);
        }
        if (PolicyOptions.parse(given) instanceof PolicyCheck.Accepted accepted
                && ExpectedGuarantees.of(ProtocolRegistry.BUILT_IN, accepted.policy(), "")
                        instanceof ParseResult.Value<ExpectedGuarantees>(ExpectedGuarantees claim))
            return claim;
        throw new AssertionError(options + " cannot be had");
    }

    private RunVerdict whole(List<FaultKind> asked, List<FaultInterval> bands) {
        return whole(asked, bands, ++now);
    }

    private RunVerdict whole(List<FaultKind> asked, List<FaultInterval> bands, long healed) {
        RunVerdict seen = judged(Consistency.LINEARIZABLE);
        return RunEvaluator.evaluate(seen, Optional.empty(), asked, bands, chronicle, healed);
    }

    @Test
    void aLinearizableHistoryIsValid() {
        write("1", ClientOperation.Result.OK, 1);
        read("1", Consistency.LINEARIZABLE, 1);
        assertThat(whole(List.of(), List.of())).isInstanceOf(RunVerdict.Valid.class);
    }

    @Test
    void aStaleReadIsAViolationWithAnExplanation() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.OK, 2);
        read("1", Consistency.LINEARIZABLE, 1);
        RunVerdict finding = whole(List.of(), List.of());
        assertThat(finding.label()).isEqualTo("violated");
        assertThat(finding.sentence()).contains("stale");
    }

    @Test
    void readingARefusedWriteIsAViolation() {
        write("1", ClientOperation.Result.REFUSED, 0);
        read("1", Consistency.LINEARIZABLE, 1);
        assertThat(whole(List.of(), List.of()).label()).isEqualTo("violated");
    }

    @Test
    void aWriteOfUnknownOutcomeMayBeReadOrNot() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.UNKNOWN, 0);
        read("2", Consistency.LINEARIZABLE, 2);
        assertThat(whole(List.of(), List.of()).label()).isEqualTo("valid");
    }

    @Test
    void aRunWithoutASuccessfulReadOrWriteIsUnknown() {
        assertThat(whole(List.of(), List.of()).label()).isEqualTo("unknown");
        write("1", ClientOperation.Result.OK, 1);
        assertThat(whole(List.of(), List.of()).sentence()).contains("no read succeeded");
    }

    @Test
    void successesAfterHealingDoNotCount() {
        write("1", ClientOperation.Result.REFUSED, 0);
        long healed = ++now;
        write("2", ClientOperation.Result.OK, 2);
        read("2", Consistency.LINEARIZABLE, 2);
        assertThat(whole(List.of(), List.of(), healed).sentence()).contains("before the cluster");
    }

    @Test
    void anUnknownCheckDoesNotHideAViolation() {
        perform(writer, ClientOperation.Kind.CAS, Optional.of("1"), Consistency.LINEARIZABLE)
                .complete(ClientOperation.Result.OK, Optional.empty(), new HybridTime(1), ++now);
        chronicle.end(0, "", 1);
        write("2", ClientOperation.Result.OK, 2);
        process = writer;
        CheckLimits tight = new CheckLimits(0, CheckLimits.MEMORY_BYTES, Cancellation.never());
        ExpectedGuarantees claim = claim("consistency=read_your_writes");
        assertThat(claim.check(chronicle, tight).label()).isEqualTo("unknown");
        read("1", Consistency.READ_YOUR_WRITES, 1);
        assertThat(claim.check(chronicle, tight).label()).isEqualTo("violated");
    }

    @Test
    void aFaultThatNeverOccurredMakesTheRunUnknown() {
        write("1", ClientOperation.Result.OK, 1);
        read("1", Consistency.LINEARIZABLE, 1);
        assertThat(whole(List.of(FaultKind.KILL), List.of()).sentence()).contains("kill");
        FaultInterval band = new FaultInterval(FaultKind.KILL, "kill -9 n1", List.of(1), 0, 1, "");
        assertThat(whole(List.of(FaultKind.KILL), List.of(band)).label()).isEqualTo("valid");
    }

    @Test
    void aClientNotServedAfterHealingViolatesLiveness() {
        write("1", ClientOperation.Result.OK, 1);
        read("1", Consistency.LINEARIZABLE, 1);
        RunVerdict unserved = new RunVerdict.Violated("liveness", List.of("no"), Optional.empty());
        RunVerdict seen = judged(Consistency.LINEARIZABLE);
        assertThat(
                        RunEvaluator.evaluate(
                                seen, Optional.of(unserved), List.of(), List.of(), chronicle, 9))
                .isEqualTo(unserved);
    }

    @Test
    void anEventualReadMayBeStaleButNotForTheWritingSession() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.OK, 2);
        read("1", Consistency.EVENTUAL, 1);
        assertThat(judged(Consistency.EVENTUAL).label()).isEqualTo("valid");
        process = writer;
        read("1", Consistency.EVENTUAL, 1);
        assertThat(judged(Consistency.MONOTONIC_READS).label()).isEqualTo("valid");
        assertThat(judged(Consistency.READ_YOUR_WRITES).sentence()).contains("read your writes");
    }

    @Test
    void withOverlappingQuorumsReadsFindAcknowledgedWrites() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.OK, 2);
        read("1", Consistency.EVENTUAL, 1);
        String quorum = " replication=quorum conflict=lww read_quorum=";
        assertThat(judged(Consistency.EVENTUAL, quorum + "one").sentence())
                .doesNotContain("freshness");
        RunVerdict finding = judged(Consistency.EVENTUAL, quorum + "majority");
        assertThat(finding.sentence()).contains("freshness is broken", "had been acknowledged");
    }

    @Test
    void withOverlappingReadQuorumsReadsNeverGoBackwards() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.UNKNOWN, 0);
        read("2", Consistency.EVENTUAL, 2);
        process = writer;
        read("1", Consistency.EVENTUAL, 1);
        String quorum = " replication=quorum conflict=lww read_quorum=majority";
        assertThat(judged(Consistency.EVENTUAL, quorum).sentence()).contains("that read had ended");
    }

    @Test
    void theLastWriteMustSurvive() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.OK, 2);
        chronicle.markQuiescent(++now);
        String quorum = " replication=quorum conflict=lww read_quorum=one write_quorum=one";
        read("1", Consistency.EVENTUAL, 1);
        assertThat(judged(Consistency.EVENTUAL, quorum).sentence()).contains("was lost");
    }

    @Test
    void noUnreplacedSiblingMayBeLost() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.OK, 2);
        write("3", ClientOperation.Result.OK, 3);
        ClientOperation last = chronicle.entries().getLast().operation();
        last.replacedValues(List.of("2"));
        chronicle.markQuiescent(++now);
        read("3", Consistency.EVENTUAL, 3);
        String quorum = " replication=quorum conflict=siblings";
        assertThat(judged(Consistency.EVENTUAL, quorum).sentence()).contains("a sibling was lost");
        last.replacedValues(List.of("1", "2"));
        assertThat(judged(Consistency.EVENTUAL, quorum).label()).isEqualTo("valid");
    }

    @Test
    void aWriteWithoutContextReplacesNothing() {
        write("1", ClientOperation.Result.OK, 1);
        write("2", ClientOperation.Result.OK, 2);
        chronicle.markQuiescent(++now);
        read("2", Consistency.EVENTUAL, 2);
        RunVerdict finding = judged(Consistency.EVENTUAL, " replication=quorum conflict=siblings");
        assertThat(finding.sentence()).contains("a sibling was lost");
    }

    @Test
    void aLevelWeakerThanTheTablesIsRejected() {
        assertThat(ExpectedGuarantees.of(ProtocolRegistry.BUILT_IN, TablePolicy.DEFAULT, "causal"))
                .isInstanceOfSatisfying(
                        ParseResult.Invalid.class,
                        m -> assertThat(m.toString()).contains("--consistency causal"));
    }

    @Test
    void anUnknownLevelIsNamedInTheError() {
        assertThat(
                        ExpectedGuarantees.of(
                                ProtocolRegistry.BUILT_IN, TablePolicy.DEFAULT, "strongest"))
                .isInstanceOfSatisfying(
                        ParseResult.Invalid.class,
                        m -> assertThat(m.toString()).contains("strongest"));
        assertThat(ExpectedGuarantees.of(ProtocolRegistry.BUILT_IN, TablePolicy.DEFAULT, ""))
                .isEqualTo(new ParseResult.Value<>(claim("consistency=linearizable")));
    }
}
