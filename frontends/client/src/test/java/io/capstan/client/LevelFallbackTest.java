package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LevelFallbackTest {
    private static final ReadOptions LINEARIZABLE_ELSE_EVENTUAL =
            ReadOptions.at(Consistency.LINEARIZABLE)
                    .orElse(Consistency.EVENTUAL)
                    .withDeadline(Duration.ofSeconds(4));
    private static final NodeOutcome ROWS =
            new Outcome.Done(
                    new Result.Rows(List.of(), Bytes.EMPTY),
                    new ShardId(4),
                    ReadPosition.atIndex(9, HybridTime.ZERO),
                    HybridTime.ZERO);

    /// Advances the time without answering until the session asks at another level.
    private static SentRequest next(FakeNode node, Consistency than) {
        for (int i = 0; i < 100; i++) {
            node.toNextTimer();
            for (SentRequest sent : node.sent())
                if (!sent.request().level().equals(than)) return sent;
        }
        throw new AssertionError("never asked at another level than " + than);
    }

    @Test
    void theFallbackIsUsedAfterHalfOfTheTime() {
        FakeNode node = FakeNode.withThree();
        long start = node.now;
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        SentRequest strong = node.onlySent();
        SentRequest weak = next(node, Consistency.LINEARIZABLE);
        assertThat(node.now - start).isEqualTo(Duration.ofSeconds(2).toNanos());
        assertThat(strong.request().level()).isEqualTo(Consistency.LINEARIZABLE);
        assertThat(weak.request().level()).isEqualTo(Consistency.EVENTUAL);
        assertThat(weak.remainingMillis()).isBetween(1_800L, 2_000L);
        assertThat(weak.request().id()).isNotEqualTo(strong.request().id());
    }

    @Test
    void theResultNamesTheLevelThatAnswered() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.sent();
        SentRequest weak = next(node, Consistency.LINEARIZABLE);
        node.now += 7_000_000;
        node.answer(weak, ROWS);
        FinishedRequest result = node.onlyResult();
        assertThat(result.outcome()).isEqualTo(ROWS);
        assertThat(result.level()).isEqualTo(Consistency.EVENTUAL);
        assertThat(result.contact()).isEqualTo(weak.to());
        assertThat(result.elapsedNanos()).isEqualTo(Duration.ofMillis(2_007).toNanos());
    }

    @Test
    void anAnswerInTimeHasTheRequestedLevel() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.answer(node.onlySent(), ROWS);
        assertThat(node.onlyResult().level()).isEqualTo(Consistency.LINEARIZABLE);
        assertThat(node.session.nextTimerNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEVEL_UNAVAILABLE", "LEVEL_UNPROVEN"})
    void anUnavailableLevelFallsBackAtOnce(ErrorCode code) {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        SentRequest strong = node.onlySent();
        node.answer(strong, FakeNode.refused(code));
        SentRequest weak = node.onlySent();
        assertThat(weak.request().level()).isEqualTo(Consistency.EVENTUAL);
        assertThat(weak.to()).isEqualTo(strong.to());
        assertThat(weak.remainingMillis()).isBetween(3_700L, 4_000L);
    }

    @Test
    void aSilentFallbackIsNotBlamedOnTheLevelBeforeIt() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.LEVEL_UNAVAILABLE));
        while (node.session.unfinished() > 0) node.toNextTimer();
        assertThat(((Refusal) node.onlyOutcome()).code()).isEqualTo(ErrorCode.NO_ANSWER);
    }

    @Test
    void temporaryRefusalsDoNotCauseAnEarlyFallback() {
        FakeNode node = FakeNode.withThree();
        long start = node.now;
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        List<SentRequest> sent = node.sent();
        while (sent.isEmpty()
                || Consistency.LINEARIZABLE.equals(sent.getFirst().request().level())) {
            sent.forEach(each -> node.answer(each, FakeNode.refused(ErrorCode.NO_LEADER)));
            node.toNextTimer();
            sent = node.sent();
        }
        assertThat(node.now - start).isEqualTo(Duration.ofSeconds(2).toNanos());
    }

    @Test
    void aRefusalThatHoldsAtEveryLevelIsFinal() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.UNKNOWN_TABLE));
        assertThat(node.onlyOutcome()).isEqualTo(FakeNode.refused(ErrorCode.UNKNOWN_TABLE));
    }

    @Test
    void aFallbackBelowTheFloorIsRefusedWithBothReasons() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.answer(
                node.onlySent(), new Refusal(ErrorCode.LEVEL_UNPROVEN, "no replica is that far"));
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.BELOW_FLOOR));
        assertThat(node.onlyOutcome())
                .isInstanceOfSatisfying(
                        Refusal.class,
                        r -> {
                            assertThat(r.code()).isEqualTo(ErrorCode.BELOW_FLOOR);
                            assertThat(r.message())
                                    .contains("eventual", "linearizable", "no replica is that far");
                        });
    }

    @Test
    void theDeadlineHoldsForAllLevelsTogether() {
        FakeNode node = FakeNode.withThree();
        long start = node.now;
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        while (node.session.unfinished() > 0) node.toNextTimer();
        assertThat(node.now - start).isEqualTo(Duration.ofSeconds(4).toNanos());
        assertThat(node.onlyOutcome())
                .isInstanceOfSatisfying(
                        Refusal.class,
                        r -> assertThat(r.message()).contains("linearizable else eventual"));
    }

    @Test
    void eachLevelGetsHalfOfTheRemainingTime() {
        FakeNode node = FakeNode.withThree();
        long start = node.now;
        node.read(
                ReadOptions.at(Consistency.LINEARIZABLE)
                        .orElse(Consistency.CAUSAL)
                        .orElse(Consistency.EVENTUAL)
                        .withDeadline(Duration.ofSeconds(8)));
        node.sent();
        next(node, Consistency.LINEARIZABLE);
        assertThat(node.now - start).isEqualTo(Duration.ofSeconds(4).toNanos());
        next(node, Consistency.CAUSAL);
        assertThat(node.now - start).isEqualTo(Duration.ofSeconds(6).toNanos());
    }

    @Test
    void aSilentContactDoesNotUseUpTheFallbacksTime() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL.withDeadline(Duration.ofSeconds(1)));
        NodeId silent = node.onlySent().to();
        List<NodeId> asked = new ArrayList<>();
        while (node.session.unfinished() > 0) {
            node.toNextTimer();
            for (SentRequest sent : node.sent())
                if (Consistency.EVENTUAL.equals(sent.request().level())) asked.add(sent.to());
        }
        assertThat(asked.getFirst()).isNotEqualTo(silent);
        assertThat(asked).contains(FakeNode.N1, FakeNode.N2, FakeNode.N3);
    }

    @Test
    void anAnswerToTheAbandonedLevelIsIgnored() {
        FakeNode node = FakeNode.withThree();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        SentRequest strong = node.onlySent();
        node.answer(strong, FakeNode.refused(ErrorCode.LEVEL_UNPROVEN));
        node.answer(strong, ROWS);
        assertThat(node.session.drainResults()).isEmpty();
        node.answer(node.onlySent(), ROWS);
        assertThat(node.onlyResult().level()).isEqualTo(Consistency.EVENTUAL);
    }

    @Test
    void fallbacksRespectTheInFlightWindow() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest oldest = node.onlySent();
        for (int i = 2; i < ClientOptions.WINDOW; i++) node.put();
        node.sent().forEach(sent -> node.answer(sent, FakeNode.DONE));
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.LEVEL_UNPROVEN));
        assertThat(node.sent()).isEmpty();
        node.answer(oldest, FakeNode.DONE);
        SentRequest weak = node.onlySent();
        assertThat(weak.request().id().number()).isEqualTo(ClientOptions.WINDOW + 1);
        assertThat(weak.request().tag().lowestAwaited()).isEqualTo(ClientOptions.WINDOW + 1);
    }

    @Test
    void aFallbackThatWaitsForRoomUntilItsDeadlineIsNeverSent() {
        FakeNode node = FakeNode.withThree();
        node.submit(Requests.delete(FakeNode.KEY), Duration.ofSeconds(20));
        SentRequest oldest = node.onlySent();
        for (int i = 2; i < ClientOptions.WINDOW; i++) node.put();
        node.sent().forEach(sent -> node.answer(sent, FakeNode.DONE));
        node.session.drainResults();
        node.read(LINEARIZABLE_ELSE_EVENTUAL);
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.LEVEL_UNPROVEN));
        node.advance(Duration.ofSeconds(4));
        assertThat(node.onlyOutcome())
                .isInstanceOfSatisfying(
                        Refusal.class,
                        r -> assertThat(r.code()).isEqualTo(ErrorCode.LEVEL_UNPROVEN));
        node.sent();
        node.answer(oldest, FakeNode.DONE);
        assertThat(node.sent()).isEmpty();
        assertThat(node.session.unfinished()).isZero();
    }

    @Test
    void aFallbackThatIsNotWeakerIsRefusedUnsent() {
        for (ReadOptions options :
                List.of(
                        ReadOptions.at(Consistency.EVENTUAL).orElse(Consistency.CAUSAL),
                        ReadOptions.at(Consistency.CAUSAL).orElse(Consistency.CAUSAL),
                        ReadOptions.at(Consistency.CAUSAL)
                                .orElse(new Consistency.Bounded(Duration.ofSeconds(1))),
                        ReadOptions.DEFAULT.orElse(Consistency.LINEARIZABLE)))
            assertThat(refusedUnsent(Requests.get(FakeNode.KEY), options))
                    .contains("is not weaker than");
    }

    @Test
    void aCommandHasNoFallback() {
        assertThat(refusedUnsent(Requests.delete(FakeNode.KEY), LINEARIZABLE_ELSE_EVENTUAL))
                .contains("no fallback");
    }

    @Test
    void anInvalidDeadlineIsRefusedUnsent() {
        for (Duration time :
                List.of(
                        Duration.ZERO,
                        Duration.ofNanos(999_999),
                        Duration.ofSeconds(-1),
                        Duration.ofHours(25),
                        Duration.ofSeconds(Long.MAX_VALUE)))
            assertThat(
                            refusedUnsent(
                                    Requests.get(FakeNode.KEY),
                                    ReadOptions.DEFAULT.withDeadline(time)))
                    .contains("deadline of 1ms to 1d");
    }

    private static String refusedUnsent(Operation ask, ReadOptions options) {
        FakeNode node = FakeNode.withThree();
        node.submit(ask, options);
        assertThat(node.sent()).isEmpty();
        Refusal refused = (Refusal) node.onlyOutcome();
        assertThat(refused.code()).isEqualTo(ErrorCode.MALFORMED);
        return refused.message();
    }
}
