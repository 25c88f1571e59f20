package io.capstan.sim.network;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.random.Randomness;
import io.capstan.sim.clock.VirtualTime;
import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.fault.FaultKind;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Carries frames between places (nodes and clients), with the latency and losses of its profile
/// and the effects of faults.
///
/// Each link has its own random stream, so that one more frame on a link changes nothing on
/// another. Frames may overtake one another, and none waits for another. So a frame's priority only
/// says which connection carries it.
public final class SimNetwork {
    private static final long MILLI = 1_000_000;
    private static final long LOCAL_NANOS = 1_000;

    private final VirtualTime time;
    private final LinkProfile profile;
    private final Randomness random;
    private final FaultCounts faultCounts;
    private final FrameScheduler frames;
    private final Map<NodeId, Integer> places = new TreeMap<>();
    private final @Nullable SimLink[][] links;
    private final double[] corruptionChance;

    /// How many processes have registered at each place.
    private final long[] incarnations;

    private boolean healed;

    /// `maxPlaces`: places are numbered from 1 to this.
    public SimNetwork(
            VirtualTime time,
            LinkProfile profile,
            Randomness random,
            int maxPlaces,
            FaultCounts faultCounts,
            FrameScheduler frames) {
        this.time = time;
        this.profile = profile;
        this.random = random;
        this.faultCounts = faultCounts;
        this.frames = frames;
        this.links = new SimLink[maxPlaces + 1][maxPlaces + 1];
        this.corruptionChance = new double[maxPlaces + 1];
        this.incarnations = new long[maxPlaces + 1];
    }

    /// The node or client `id` starts at this place. The previous one there can no longer be
    /// reached.
    public void register(NodeId id, int place) {
        Invariant.check(place > 0 && place < links.length, "place %s of %s", place, links.length);
        places.values().removeIf(p -> p == place);
        places.put(id, place);
        incarnations[place]++;
    }

    /// Sends a frame to whoever is at `toPlace`. Answers to the endpoint that the frame names reach
    /// `fromPlace` until another process starts there.
    public void sendToPlace(int fromPlace, NodeId endpoint, int toPlace, Bytes frame) {
        places.put(endpoint, fromPlace);
        places.forEach((id, place) -> {
            if (place == toPlace && !id.isClient()) send(fromPlace, endpoint, id, frame);
        });
    }

    public void send(int fromPlace, NodeId from, NodeId to, Bytes frame) {
        Integer toPlace = places.get(to);
        if (toPlace == null) return;
        SimLink link = link(fromPlace, toPlace);
        long now = time.nanos();
        FaultKind silence = link.silences(from, to, frame);
        if (silence != null) faultCounts.count(silence);
        if (silence != null || (fromPlace != toPlace && drops(link))) return;
        Bytes carried = fromPlace == toPlace ? frame : maybeCorrupt(link, fromPlace, frame);
        FrameInFlight inFlightFrame =
                new FrameInFlight(
                        fromPlace, toPlace, from, to, carried, FrameInFlight.ANY_INCARNATION);
        if (fromPlace == toPlace) schedule(link, now + LOCAL_NANOS, inFlightFrame);
        else transmit(link, now, inFlightFrame);
    }

    /// The node at this place replaces a connection.
    public void reconnect(int fromPlace, NodeId to, Priority priority) {
        Integer toPlace = places.get(to);
        if (toPlace != null) link(fromPlace, toPlace).silentConnections.remove(priority);
    }

    private boolean drops(SimLink link) {
        if (link.isCut()) {
            if (link.latestCutKind() != null) faultCounts.count(link.latestCutKind());
            return true;
        }
        double chance = (healed ? 0 : profile.drop()) + link.extraDrop;
        if (chance > 0 && link.random.chance(chance)) {
            faultCounts.count(FaultKind.DROP);
            return true;
        }
        return link.inFlight >= SimLink.MAX_IN_FLIGHT;
    }

    private void transmit(SimLink link, long now, FrameInFlight first) {
        schedule(link, arrivalNanos(link, now), first);
        FrameInFlight again = secondCopy(first);
        double chance = (healed ? 0 : profile.duplicate()) + link.extraDuplicate;
        if (chance > 0 && link.random.chance(chance)) {
            faultCounts.count(FaultKind.DUPLICATE);
            schedule(link, arrivalNanos(link, now), again);
        }
        if (link.repeatNanos > 0) {
            faultCounts.count(FaultKind.REPEAT);
            schedule(link, now + link.repeatNanos + link.latency(profile, now), again);
        }
    }

    private FrameInFlight secondCopy(FrameInFlight first) {
        return new FrameInFlight(
                first.fromPlace(),
                first.toPlace(),
                first.from(),
                first.to(),
                first.frame(),
                incarnations[first.toPlace()]);
    }

    private long arrivalNanos(SimLink link, long now) {
        long latency = link.latency(profile, now) + link.baseDelayNanos;
        if (link.extraDelayNanos > 0) {
            faultCounts.count(FaultKind.DELAY);
            latency += link.extraDelayNanos;
        }
        if (link.jitterNanos > 0) latency += link.random.below(link.jitterNanos);
        long at = now + latency;
        if (at < link.clogUntil) {
            faultCounts.count(FaultKind.CLOG);
            at = link.clogUntil + latency % MILLI;
        }
        if (at < link.lastArrival && link.jitterNanos > 0) faultCounts.count(FaultKind.REORDER);
        link.lastArrival = Math.max(link.lastArrival, at);
        return at;
    }

    private Bytes maybeCorrupt(SimLink link, int fromPlace, Bytes frame) {
        double chance = (healed ? 0 : profile.corrupt()) + corruptionChance[fromPlace];
        if (chance == 0 || frame.isEmpty() || !link.random.chance(chance)) return frame;
        faultCounts.count(FaultKind.CORRUPT);
        byte[] corrupted = frame.toArray();
        int bit = link.random.below(corrupted.length * Byte.SIZE);
        corrupted[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return Bytes.wrap(corrupted);
    }

    private void schedule(SimLink link, long at, FrameInFlight inFlightFrame) {
        link.inFlight++;
        frames.schedule(at, inFlightFrame);
    }

    /// Ends the transmission of a frame. Returns whether its receiver is still at the place and may
    /// receive it.
    public boolean completeDelivery(FrameInFlight inFlightFrame) {
        int place = inFlightFrame.toPlace();
        link(inFlightFrame.fromPlace(), place).inFlight--;
        boolean ofThisIncarnation =
                inFlightFrame.incarnation() == FrameInFlight.ANY_INCARNATION
                        || inFlightFrame.incarnation() == incarnations[place];
        return ofThisIncarnation && isAt(inFlightFrame.to(), place);
    }

    /// Whether `to` is still at this place.
    boolean isAt(NodeId to, int place) {
        Integer found = places.get(to);
        return found != null && found == place;
    }

    SimLink link(int from, int to) {
        SimLink link = links[from][to];
        if (link == null) {
            link = new SimLink(random.stream(from + ">" + to));
            links[from][to] = link;
        }
        return link;
    }

    /// Cuts one direction between two places until [#heal].
    public void cut(int from, int to, FaultKind by) {
        link(from, to).cut(by);
    }

    /// Adds a permanent delay from one place to another, which [#heal] does not remove.
    public void addDelay(int from, int to, long nanos) {
        link(from, to).baseDelayNanos += nanos;
    }

    public void delayUntilHealed(int from, int to, long nanos) {
        link(from, to).extraDelayNanos = nanos;
    }

    /// Frames sent from one place to another from now on arrive at `untilNanos` at the earliest.
    public void delayArrivalsUntil(int from, int to, long untilNanos) {
        SimLink link = link(from, to);
        link.clogUntil = Math.max(link.clogUntil, untilNanos);
    }

    void addCorruptionChance(int place, double chance) {
        corruptionChance[place] += chance;
    }

    /// Ends all faults; from now on no frame is lost or corrupted.
    public void heal() {
        healed = true;
        for (@Nullable SimLink[] row : links) {
            for (SimLink link : row) {
                if (link != null) link.clearFaults();
            }
        }
        java.util.Arrays.fill(corruptionChance, 0);
    }
}
