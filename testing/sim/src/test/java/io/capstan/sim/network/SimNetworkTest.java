package io.capstan.sim.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.fault.FaultKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimNetworkTest {
    private static final int NODES = 5;
    private static final int PLACES = 6;
    private static final Bytes FRAME = Bytes.utf8("a frame of some length");

    private final FaultCounts faultCounts = new FaultCounts();
    private final List<String> routes = new ArrayList<>();
    private final List<Long> arrivals = new ArrayList<>();
    private final List<FrameInFlight> framesInFlight = new ArrayList<>();
    private final List<Bytes> frames = new ArrayList<>();
    private long now;
    private final SimNetwork network =
            new SimNetwork(
                    () -> now,
                    LinkProfile.RELIABLE,
                    new Randomness(1),
                    PLACES,
                    faultCounts,
                    (at, crossing) -> {
                        routes.add(crossing.fromPlace() + ">" + crossing.toPlace());
                        framesInFlight.add(crossing);
                        frames.add(crossing.frame());
                        arrivals.add(at);
                    });
    private final NetworkFaults faults = new NetworkFaults(network, () -> now, NODES, PLACES);

    SimNetworkTest() {
        for (int place = 1; place <= PLACES; place++) network.register(id(place), place);
    }

    private static NodeId id(int place) {
        return new NodeId(place);
    }

    private List<String> sendAllToAll() {
        routes.clear();
        for (int a = 1; a <= PLACES; a++) {
            for (int b = 1; b <= PLACES; b++) {
                if (a != b) network.send(a, id(a), id(b), FRAME);
            }
        }
        return routes;
    }

    private static Fault fault(FaultKind kind, List<Integer> targets, long parameter) {
        return new Fault(0, kind, targets, 1_000, parameter);
    }

    @Test
    void aReliableNetworkLosesNothing() {
        assertThat(sendAllToAll()).hasSize(PLACES * (PLACES - 1)).doesNotHaveDuplicates();
    }

    @Test
    void aPartitionCutsNodesApartButNotClientsAndEnds() {
        Runnable end = faults.begin(fault(FaultKind.PARTITION, List.of(1, 2), 0));
        assertThat(sendAllToAll())
                .contains("1>2", "3>4", "6>1", "1>6", "6>3")
                .doesNotContain("1>3", "3>1", "2>5", "5>2");
        assertThat(faultCounts.of(FaultKind.PARTITION)).isEqualTo(12);
        end.run();
        assertThat(sendAllToAll()).hasSize(PLACES * (PLACES - 1));
    }

    @Test
    void aOneWayPartitionLetsTheOtherWayThrough() {
        faults.begin(fault(FaultKind.ONE_WAY, List.of(1), 0));
        assertThat(sendAllToAll()).contains("2>1", "3>1").doesNotContain("1>2", "1>5");
    }

    @Test
    void aBridgeNodeReachesBothSides() {
        faults.begin(fault(FaultKind.BRIDGE, List.of(1, 2), 3));
        assertThat(sendAllToAll())
                .contains("1>3", "3>1", "3>5", "5>3", "1>2")
                .doesNotContain("1>4", "4>1", "2>5");
    }

    @Test
    void inARingOnlyNeighboursAreConnected() {
        faults.begin(fault(FaultKind.RING, List.of(1, 3, 5, 2, 4), 0));
        assertThat(sendAllToAll())
                .contains("1>3", "3>5", "5>2", "2>4", "4>1")
                .doesNotContain("1>2", "1>5", "3>2", "3>4", "5>4");
    }

    @Test
    void overlappingPartitionsEndOnTheirOwn() {
        Runnable first = faults.begin(fault(FaultKind.PARTITION, List.of(1), 0));
        faults.begin(fault(FaultKind.PARTITION, List.of(1, 2), 0));
        first.run();
        assertThat(sendAllToAll()).contains("1>2").doesNotContain("1>3");
    }

    @Test
    void aReplacedNodeIsNoLongerReached() {
        network.register(new NodeId(99), 2);
        assertThat(sendAllToAll()).doesNotContain("1>2");
        assertThat(network.isAt(new NodeId(99), 2)).isTrue();
        assertThat(network.isAt(id(2), 2)).isFalse();
    }

    @Test
    void aRestartedNodeReceivesALateFrameButNoDuplicate() {
        faults.begin(fault(FaultKind.REPEAT, List.of(1), 1_000));
        network.send(1, id(1), id(2), FRAME);
        network.send(1, id(1), id(2), FRAME);
        assertThat(network.completeDelivery(framesInFlight.get(1))).isTrue();
        network.register(id(2), 2);
        assertThat(network.completeDelivery(framesInFlight.get(2))).isTrue();
        assertThat(network.completeDelivery(framesInFlight.get(3))).isFalse();
    }

    @Test
    void aCorruptedFrameDiffersInOneBit() {
        faults.begin(fault(FaultKind.CORRUPT, List.of(1), 1_000));
        network.send(1, id(1), id(2), FRAME);
        byte[] spoilt = frames.getFirst().toArray();
        int bits = 0;
        for (int i = 0; i < spoilt.length; i++)
            bits += Integer.bitCount((spoilt[i] ^ FRAME.at(i)) & 0xff);
        assertThat(bits).isEqualTo(1);
        assertThat(faultCounts.of(FaultKind.CORRUPT)).isEqualTo(1);
    }

    @Test
    void aDelayedFrameArrivesAtTheGivenTime() {
        network.delayArrivalsUntil(1, 2, 5_000_000_000L);
        network.send(1, id(1), id(2), FRAME);
        network.send(2, id(2), id(1), FRAME);
        assertThat(arrivals.get(0)).isBetween(5_000_000_000L, 5_001_000_000L);
        assertThat(arrivals.get(1)).isLessThan(1_000_000_000L);
    }

    @Test
    void aRepeatedFrameArrivesAgainAfterTheGivenDelay() {
        faults.begin(fault(FaultKind.REPEAT, List.of(1), 3_000));
        network.send(1, id(1), id(2), FRAME);
        assertThat(routes).containsExactly("1>2", "1>2");
        assertThat(arrivals.get(0)).isLessThan(1_000_000_000L);
        assertThat(arrivals.get(1)).isBetween(3_000_000_000L, 4_000_000_000L);
        assertThat(faultCounts.of(FaultKind.REPEAT)).isEqualTo(1);
    }

    @Test
    void aMutedNodeReachesNodesButNoClients() {
        Runnable end = faults.begin(fault(FaultKind.MUTE, List.of(1), 0));
        assertThat(sendAllToAll()).contains("1>2", "6>1", "2>6").doesNotContain("1>6");
        end.run();
        assertThat(sendAllToAll()).contains("1>6");
    }
}
