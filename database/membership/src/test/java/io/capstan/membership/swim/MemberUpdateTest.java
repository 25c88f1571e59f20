package io.capstan.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Liveness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberUpdateTest {
    private static final NodeId N2 = new NodeId(2);
    private static final SwimOutput NO_OUTPUT =
            new SwimOutput() {
                @Override
                public void send(NodeId to, SwimMessage message) {}

                @Override
                public void livenessChanged(NodeId member, Liveness liveness) {}

                @Override
                public void mark(SwimMark mark) {}
            };

    private final Randomness random = new Randomness(3);

    private MembershipView view() {
        SwimOptions options = SwimOptions.ofTick(Duration.ofMillis(100), true);
        MembershipView view = new MembershipView(new NodeId(1), 1, options, new LocalHealth(true));
        view.setMembers(SwimTestCluster.others(1, 9));
        return view;
    }

    @Test
    void theOrderInWhichUpdatesArriveDoesNotMatter() {
        for (int run = 0; run < 500; run++) {
            List<MemberUpdate> claims = new ArrayList<>();
            for (int i = 0; i < 6; i++)
                claims.add(
                        new MemberUpdate(
                                N2,
                                random.pick(List.of(Liveness.values())),
                                random.below(3),
                                new NodeId(3 + random.below(5))));
            MembershipView one = view();
            for (MemberUpdate claim : claims) one.updateReceived(claim, 0, NO_OUTPUT);
            MembershipView other = view();
            java.util.Collections.reverse(claims);
            for (MemberUpdate claim : claims) other.updateReceived(claim, 0, NO_OUTPUT);
            assertThat(one.liveness(N2)).as("%s", claims).isEqualTo(other.liveness(N2));
        }
    }

    @Test
    void anUpdateIsSentALimitedNumberOfTimes() {
        GossipBuffer rumours = new GossipBuffer();
        rumours.add(new MemberUpdate(N2, Liveness.SUSPECTED, 1, new NodeId(3)));
        int told = 0;
        for (int i = 0; i < 100; i++) {
            List<MemberUpdate> news = new ArrayList<>();
            rumours.addTo(news, 50);
            told += news.size();
        }
        assertThat(told).isEqualTo(8);
        assertThat(rumours.size()).isZero();
    }

    @Test
    void updatesBeyondTheLimitWaitForTheNextMessage() {
        GossipBuffer rumours = new GossipBuffer();
        for (int i = 1; i <= 20; i++)
            rumours.add(new MemberUpdate(new NodeId(i), Liveness.ALIVE, 1, new NodeId(i)));
        List<MemberUpdate> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            List<MemberUpdate> news = new ArrayList<>();
            rumours.addTo(news, 50);
            assertThat(news).hasSizeLessThanOrEqualTo(GossipBuffer.MAX_PER_MESSAGE);
            all.addAll(news);
        }
        assertThat(all.stream().map(MemberUpdate::node).distinct()).hasSize(20);
    }

    @Test
    void aSuspectedMemberIsAlwaysToldOfItsSuspicion() {
        MembershipView view = view();
        MemberUpdate accusation = new MemberUpdate(N2, Liveness.SUSPECTED, 5, new NodeId(3));
        view.updateReceived(accusation, 0, NO_OUTPUT);
        for (int i = 0; i < 100; i++)
            assertThat(view.updatesFor(N2).getFirst()).isEqualTo(accusation);
    }
}
