package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Whatever the client's wall clock says, its requests have the cluster's time.
class ClusterClockTest {
    private static final NodeOutcome TOO_LATE = FakeNode.refused(ErrorCode.EXPIRED);
    private static final List<Long> ERRORS =
            List.of(-5_000L, 5_000L, Duration.ofDays(-3650).toMillis(), 315_360_000_000L);

    private static void hasTheClustersTime(FakeNode node, SentRequest sent) {
        HybridTime now = HybridTime.ofMillis(node.now / 1_000_000);
        assertThat(sent.request().tag().startTime().millis()).isEqualTo(now.millis());
        assertThat(sent.request().tag().expiry()).isEqualTo(now.plusMillis(10_000));
    }

    @Test
    void aClientThatKnowsTheClusterUsesItsTime() {
        for (long error : ERRORS) {
            FakeNode node = FakeNode.withThree();
            node.wallErrorMillis = error;
            node.put();
            hasTheClustersTime(node, node.onlySent());
        }
    }

    /// A write with a wrong time could win over later ones, or lose to earlier ones.
    @Test
    void aFirstWriteAsksForTheTimeBefore() {
        for (long error : ERRORS) {
            FakeNode node = new FakeNode(ClientOptions.DEFAULT, FakeNode.N1);
            node.wallErrorMillis = error;
            node.put();
            SentRequest question = node.onlySent();
            assertThat(question.request().operation()).isInstanceOf(Query.class);
            assertThat(question.request().tag().expiry()).isEqualTo(HybridTime.ZERO);
            node.answer(question, TOO_LATE);
            SentRequest write = node.onlySent();
            assertThat(write.request().operation()).isInstanceOf(Command.class);
            hasTheClustersTime(node, write);
            node.answer(write, FakeNode.DONE);
            assertThat(node.onlyResult().attempts()).isOne();
        }
    }

    @Test
    void aFirstReadThatIsRefusedForItsTimeIsSentAgain() {
        FakeNode node = new FakeNode(ClientOptions.DEFAULT, FakeNode.N1);
        node.wallErrorMillis = -60_000;
        node.submit(Requests.get(FakeNode.KEY));
        node.answer(node.onlySent(), TOO_LATE);
        SentRequest again = node.onlySent();
        hasTheClustersTime(node, again);
        node.answer(again, TOO_LATE);
        assertThat(node.onlyOutcome()).isInstanceOf(Refusal.class);
    }

    @Test
    void aWriteDoesNotInheritTheWrongTimeOfAFirstRead() {
        for (long error : ERRORS) {
            FakeNode node = new FakeNode(ClientOptions.DEFAULT, FakeNode.N1);
            node.wallErrorMillis = error;
            node.submit(Requests.get(FakeNode.KEY));
            node.answer(node.onlySent(), FakeNode.DONE);
            node.put();
            hasTheClustersTime(node, node.onlySent());
        }
    }

    /// While a machine sleeps its monotonic clock may stand still, and the wall clock is right.
    @Test
    void aTimeToldLongAgoIsAskedForAgainWhereTheWallClockDiffers() {
        FakeNode node = FakeNode.withThree();
        node.advance(Duration.ofMinutes(1));
        node.put();
        assertThat(node.onlySent().request().operation()).isInstanceOf(Command.class);
        node.wallErrorMillis = 3_600_000;
        node.put();
        assertThat(node.onlySent().request().operation()).isInstanceOf(Query.class);
    }

    @Test
    void aWriteThatReachesNobodyIsRefusedAndNotUnknown() {
        FakeNode node = new FakeNode(ClientOptions.DEFAULT, FakeNode.N1);
        node.put();
        node.sent();
        node.advance(Duration.ofSeconds(10));
        assertThat(node.onlyOutcome())
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NO_ANSWER));
    }
}
