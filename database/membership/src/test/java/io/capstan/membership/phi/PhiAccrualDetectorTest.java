package io.capstan.membership.phi;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Liveness;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PhiAccrualDetectorTest {
    private static final long MILLI = 1_000_000;
    private static final DetectionTimeouts BOUNDS =
            new DetectionTimeouts(
                    Duration.ofMillis(100), Duration.ofMillis(600), Duration.ofSeconds(2));

    private final Randomness random = new Randomness(1);
    private long millis;

    private long now() {
        return millis * MILLI;
    }

    /// A detector that has received this many heartbeats, each lost with this probability.
    private PhiAccrualDetector link(int heartbeats, double loss) {
        PhiAccrualDetector link = new PhiAccrualDetector(BOUNDS, now());
        for (int i = 0; i < heartbeats; i++) {
            millis += 100;
            if (!random.chance(loss)) link.heartbeatReceived(now());
        }
        link.heartbeatReceived(now());
        return link;
    }

    /// The silence after which the detector returns this state.
    private long silence(PhiAccrualDetector link, Liveness said) {
        long from = millis;
        while (link.liveness(now()) != said) millis++;
        return millis - from;
    }

    @Test
    void phiNeverFallsWhileNothingIsHeard() {
        PhiAccrualDetector link = link(300, 0.1);
        double before = 0;
        for (int i = 0; i < 5_000; i++, millis++) {
            double phi = link.phi(now());
            assertThat(phi).isGreaterThanOrEqualTo(before);
            before = phi;
        }
        assertThat(before).isGreaterThan(PhiAccrualDetector.DEAD_PHI);
    }

    @Test
    void aRegularLinkHasTheShortestTimeouts() {
        assertThat(silence(link(300, 0), Liveness.SUSPECTED)).isBetween(600L, 630L);
        assertThat(silence(link(300, 0), Liveness.DEAD)).isEqualTo(2_000);
    }

    @Test
    void aLossyLinkHasLongerTimeouts() {
        assertThat(silence(link(300, 0.3), Liveness.SUSPECTED)).isGreaterThan(1_000);
    }

    /// Checks the meaning of phi: about one in a hundred silences lasts until phi is 2, at very
    /// different loss rates.
    @Test
    void phiIsTheLogarithmOfHowOftenALivingPeerIsSilentForSoLong() {
        for (double loss : new double[] {0.1, 0.2, 0.4}) {
            HeartbeatIntervals intervals = new HeartbeatIntervals(100 * MILLI);
            int beyond = 0;
            int all = 200_000;
            for (int i = 0; i < all; i++) {
                int interval = 100;
                while (random.chance(loss)) interval += 100;
                if (intervals.phi(interval * MILLI) > 2) beyond++;
                intervals.add(interval * MILLI);
            }
            assertThat((double) beyond / all).as("loss %s", loss).isBetween(0.001, 0.03);
        }
    }

    @Test
    void everyDeathIsDetectedWithinTheBounds() {
        for (int run = 0; run < 200; run++) {
            PhiAccrualDetector link = new PhiAccrualDetector(BOUNDS, now());
            for (int i = random.below(400); i > 0; i--) {
                millis += random.below(3) == 0 ? random.below(5_000) : random.below(200);
                link.heartbeatReceived(now());
            }
            assertThat(silence(link, Liveness.SUSPECTED)).isBetween(600L, 1_800L);
            assertThat(600 + silence(link, Liveness.DEAD)).isLessThanOrEqualTo(6_000);
        }
    }

    @Test
    void anOutageDoesNotLengthenTheTimeouts() {
        PhiAccrualDetector link = link(300, 0);
        millis += 60_000;
        link.heartbeatReceived(now());
        assertThat(silence(link, Liveness.SUSPECTED)).isLessThan(800);
    }

    @Test
    void anExcludedPauseIsNotCountedAsSilence() {
        PhiAccrualDetector link = link(300, 0);
        millis += 10_000;
        link.excludePause(10_000 * MILLI, now());
        assertThat(link.liveness(now())).isEqualTo(Liveness.ALIVE);
        assertThat(silence(link, Liveness.DEAD)).isEqualTo(2_000);
    }
}
