package io.capstan.client;

import static io.capstan.client.FakeNode.CLUSTER;
import static io.capstan.client.FakeNode.DONE;
import static io.capstan.client.FakeNode.KEY;
import static io.capstan.client.FakeNode.N1;
import static io.capstan.client.FakeNode.N2;
import static io.capstan.client.FakeNode.N3;
import static io.capstan.client.FakeNode.hint;
import static io.capstan.client.FakeNode.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.NodeIdentity;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A session with one contact, behind which is node n1. Node n2 leads the table's only shard.
class DirectRoutesTest {
    private static final NodeId CONTACT = new NodeId(100);
    private static final LeaderHint AT_N2 = hint("", "", N2);
    private static final LinkChange OPEN_N2 =
            new LinkChange.Open(new NodeIdentity(CLUSTER, N2), "n2:1");
    private static final ReadOptions STRONG_ELSE_WEAK =
            ReadOptions.at(Consistency.LINEARIZABLE).orElse(Consistency.EVENTUAL);

    private final FakeNode node = FakeNode.direct(CONTACT, N1);

    private SentRequest put() {
        node.put();
        return node.onlySent();
    }

    /// The links that the session wants when it has this hint and makes a request.
    private List<LinkChange> linksAfter(LeaderHint hint) {
        node.sendHint(CONTACT, N1, hint);
        SentRequest sent = put();
        assertThat(sent.to()).isEqualTo(CONTACT);
        node.answer(CONTACT, N1, sent.request().id(), DONE, CLUSTER);
        node.session.drainResults();
        return node.session.drainLinkChanges();
    }

    private void reachLeader() {
        assertThat(linksAfter(AT_N2)).containsExactly(OPEN_N2);
        node.session.linkOpened(N2);
        assertThat(node.session.drainFrames()).extracting(OutboundFrame::to).containsExactly(N2);
    }

    private void failLink(boolean isLoginRefused) {
        node.session.linkFailed(N2, isLoginRefused, node.now);
        assertThat(node.session.drainLinkChanges()).containsExactly(new LinkChange.Close(N2));
    }

    @Test
    void aHintAloneOpensNoLink() {
        assertThat(put().hintTag()).isEqualTo(LeaderHint.NONE_KNOWN);
        node.sendHint(CONTACT, N1, AT_N2);

        assertThat(node.session.drainLinkChanges()).isEmpty();
    }

    @Test
    void noRequestWaitsForALink() {
        assertThat(linksAfter(AT_N2)).containsExactly(OPEN_N2);

        assertThat(linksAfter(AT_N2)).isEmpty();
        assertThat(put().hintTag()).isEqualTo(AT_N2.tag());
    }

    @Test
    void writesAndLinearizableGetsGoToTheLeader() {
        reachLeader();
        node.put();
        node.read(ReadOptions.at(Consistency.LINEARIZABLE));

        assertThat(node.sent()).extracting(SentRequest::to).containsExactly(N2, N2);
    }

    @Test
    void weakReadsScansAndTransactionsStayWithTheContact() {
        reachLeader();
        node.read(ReadOptions.at(Consistency.CAUSAL));
        node.submit(new Query.Scan(KEY, Bytes.EMPTY, 1, Bytes.EMPTY));
        node.submit(new TransactionQuery.ListActivity());

        assertThat(node.sent())
                .hasSize(3)
                .allMatch(sent -> sent.to().equals(CONTACT))
                .allMatch(sent -> sent.hintTag() == LeaderHint.NOT_WANTED);
    }

    @Test
    void aSessionThatIsNotDirectNeitherAsksNorFollows() {
        FakeNode plain = FakeNode.connected(ClientOptions.DEFAULT, N1);
        plain.sendHint(N1, N1, AT_N2);
        plain.put();

        assertThat(plain.onlySent().hintTag()).isEqualTo(LeaderHint.NOT_WANTED);
        assertThat(plain.session.drainLinkChanges()).isEmpty();
    }

    @Test
    void theContactsOwnNodeNeedsNoLink() {
        assertThat(linksAfter(hint("", "", N1))).isEmpty();
    }

    @Test
    void aFormerLeaderNamesTheNextOne() {
        reachLeader();
        node.sendHint(N2, N2, hint("", "", N3));

        assertThat(put().to()).isEqualTo(CONTACT);
        node.session.linkOpened(N3);
        assertThat(put().to()).isEqualTo(N3);
    }

    @Test
    void aChangeOfRouteKeepsTheOrderOfWritesToARow() {
        linksAfter(AT_N2);
        node.submit(Requests.put(KEY, Bytes.utf8("first")));
        SentRequest first = node.onlySent();
        node.session.linkOpened(N2);
        node.submit(Requests.put(KEY, Bytes.utf8("second")));
        assertThat(node.sent()).isEmpty();

        node.answer(CONTACT, N1, first.request().id(), DONE, CLUSTER);

        assertThat(node.onlySent().to()).isEqualTo(N2);
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_STOPS", "UNKNOWN_TABLE", "PERMISSION_DENIED", "LEVEL_UNAVAILABLE"})
    void theContactGetsWhatTheLeaderHasRefused(ErrorCode code) {
        reachLeader();
        node.read(STRONG_ELSE_WEAK);
        SentRequest direct = node.onlySent();
        node.answer(direct, refused(code));

        SentRequest again = node.onlySent();
        assertThat(again.to()).isEqualTo(CONTACT);
        assertThat(again.request()).isEqualTo(direct.request());
        assertThat(again.hintTag()).isEqualTo(LeaderHint.NONE_KNOWN);
    }

    @Test
    void aWriteThatBothRefuseIsRefused() {
        reachLeader();
        NodeOutcome denied = refused(ErrorCode.PERMISSION_DENIED);
        node.answer(put(), denied);
        node.answer(node.onlySent(), denied);

        assertThat(node.onlyOutcome()).isEqualTo(denied);
    }

    @Test
    void aLateRefusalOfTheLeaderEndsNothing() {
        reachLeader();
        SentRequest direct = put();
        node.toNextTimer();
        node.answer(direct, refused(ErrorCode.UNKNOWN_TABLE));
        node.answer(node.onlySent(), DONE);

        assertThat(node.onlyOutcome()).isEqualTo(DONE);
    }

    @Test
    void aWriteOnALostLinkMayHaveTakenEffect() {
        reachLeader();
        SentRequest direct = put();
        failLink(false);
        node.toNextTimer();

        SentRequest again = node.onlySent();
        assertThat(again.to()).isEqualTo(CONTACT);
        assertThat(again.request()).isEqualTo(direct.request());
        node.answer(again, refused(ErrorCode.PERMISSION_DENIED));
        assertThat(node.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aSilentLeaderLeavesHalfOfAShortDeadlineToTheContact() {
        reachLeader();
        put();
        node.submit(Requests.put(KEY, KEY), Duration.ofMillis(200));
        assertThat(node.onlySent().to()).isEqualTo(N2);

        node.advance(Duration.ofMillis(100));
        node.advance(Duration.ofMillis(10));

        assertThat(node.sent()).extracting(SentRequest::to).containsExactly(CONTACT, CONTACT);
        assertThat(node.session.drainLinkChanges()).containsExactly(new LinkChange.Close(N2));
    }

    @Test
    void oneSlowRequestDoesNotCloseALinkThatAnswers() {
        reachLeader();
        put();
        node.answer(put(), DONE);
        node.toNextTimer();

        assertThat(node.onlySent().to()).isEqualTo(CONTACT);
        assertThat(node.session.drainLinkChanges()).isEmpty();
    }

    @Test
    void aNodeThatNoHintNamesAgainIsLeftAlone() {
        reachLeader();
        failLink(false);
        node.advance(Duration.ofSeconds(5));

        assertThat(put().to()).isEqualTo(CONTACT);
        assertThat(node.session.drainLinkChanges()).isEmpty();
    }

    @Test
    void thePauseBeforeAnUnreachableAddressDoublesUpToItsLimit() {
        linksAfter(AT_N2);
        for (int failures = 0; failures < 12; failures++) {
            failLink(false);
            long millis = Math.min(1_000L << failures, LeaderLinks.MAX_PAUSE.toMillis());
            node.advance(Duration.ofMillis(millis / 2 - 1));
            assertThat(linksAfter(AT_N2)).isEmpty();
            node.advance(Duration.ofMillis(millis / 2 + 1));
            assertThat(linksAfter(AT_N2)).containsExactly(OPEN_N2);
        }
    }

    @Test
    void aRefusedLoginIsNotRepeatedForMinutes() {
        linksAfter(AT_N2);
        failLink(true);
        node.advance(Duration.ofMinutes(2));

        assertThat(linksAfter(AT_N2)).isEmpty();
    }

    @Test
    void aNewAddressIsTriedAtOnce() {
        linksAfter(AT_N2);
        failLink(false);
        var moved = new LeaderHint(AT_N2.table(), Partitioning.RANGE, KeyRange.ALL, N2, "x:1", 2);

        assertThat(linksAfter(moved))
                .containsExactly(new LinkChange.Open(new NodeIdentity(CLUSTER, N2), "x:1"));
    }

    @Test
    void aContactThatReconnectsMayBeAnotherNode() {
        node.session.connectionLost(CONTACT, node.now);
        node.sendHint(CONTACT, N3, hint("", "", N1));
        put();

        assertThat(node.session.drainLinkChanges())
                .containsExactly(new LinkChange.Open(new NodeIdentity(CLUSTER, N1), "n1:1"));
    }

    @Test
    void theNumberOfLinksIsLimited() {
        int opened = 0;
        for (int i = 0; i < 2 * LeaderLinks.MAX_NODES; i++)
            opened += linksAfter(hint("", "", new NodeId(1_000 + i))).size();

        assertThat(opened).as("beside the contact").isEqualTo(LeaderLinks.MAX_NODES - 1);
    }
}
