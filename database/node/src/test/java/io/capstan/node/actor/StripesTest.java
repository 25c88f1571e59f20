package io.capstan.node.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.id.ShardId;
import io.capstan.node.harness.WatchedLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StripesTest {
    private final WatchedLoops loops = new WatchedLoops();
    private final TicketSequence tickets = new TicketSequence();
    private final Stripes stripes = new Stripes(loops, tickets);
    private final Stripe one = stripes.of(new ShardId(11));
    private final Stripe other = stripes.of(new ShardId(12));
    private final List<String> events = new ArrayList<>();

    @Test
    void effectsWaitForTheEndOfThePhase() {
        inBoth(stripe -> {
            stripe.onHost(() -> events.add("effect"));
            events.add("work");
        });

        assertThat(events).containsExactly("work", "work", "effect", "effect");
    }

    @Test
    void aLoopMayNotUseAnotherStripe() {
        assertThatThrownBy(() -> inBoth(_ -> one.onHost(() -> {})))
                .hasMessageContaining("does not own");
    }

    @Test
    void theTicketsOfAPhaseAreAboveAllEarlierOnesAndKnownToTheHost() {
        long before = tickets.next();

        inBoth(stripe -> assertThat(stripe.nextTicket()).isGreaterThan(before));

        assertThat(tickets.last()).isGreaterThan(before);
    }

    @Test
    void watchedLoopsFindAnObjectThatTwoStripesChange() {
        loops.isWatching = true;

        inBoth(_ -> events.add("race"));

        assertThat(loops.shared).containsExactly("StripesTest.events");
    }

    private void inBoth(Consumer<Stripe> work) {
        stripes.runPhase(List.of(one, other), stripe -> stripe, _ -> 1, work);
    }
}
