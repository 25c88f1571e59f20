package io.capstan.sim.workload;

import io.capstan.client.ClientCore;
import io.capstan.client.ClientOptions;
import io.capstan.client.ClientRequest;
import io.capstan.client.FinishedRequest;
import io.capstan.client.LinkChange;
import io.capstan.client.OutboundFrame;
import io.capstan.client.Requester;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Entropy;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.trace.TraceContext;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.world.Endpoint;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A client at a place of the world: the real client logic with a simulated network and a slightly
/// wrong clock.
public final class SimClient implements Endpoint {
    private final World world;
    private final int place;
    private final NodeId endpoint;
    private final List<NodeId> contacts;
    private final ClientCore core;
    private final SimClock clock;
    private final Map<Long, Consumer<NodeOutcome>> callbacks = new TreeMap<>();
    private long timerAt = Long.MAX_VALUE;
    private boolean draining;

    /// `number` determines the client's endpoint and id; it is unique in a world.
    public SimClient(
            World world,
            int place,
            long number,
            List<NodeId> contacts,
            Randomness random,
            ClientOptions options) {
        this(world, place, number, contacts, random, options, false);
    }

    /// If it `isDirect`, it also asks leaders. Its links open at once; faults make them silent.
    public SimClient(
            World world,
            int place,
            long number,
            List<NodeId> contacts,
            Randomness random,
            ClientOptions options,
            boolean isDirect) {
        this.world = world;
        this.place = place;
        this.endpoint = NodeId.client(number);
        this.contacts = List.copyOf(contacts);
        this.core =
                new ClientCore(endpoint, new ClientId(number), contacts, random, options, isDirect);
        long error = world.options().clockErrorMillis();
        this.clock = new SimClock(world.scheduler(), random.below(1L << 50), error);
        clock.setOffset(random.between(-error, error));
        world.addClient(place, endpoint, this);
    }

    public NodeId endpoint() {
        return endpoint;
    }

    public List<NodeId> contacts() {
        return contacts;
    }

    /// See [ClientCore#requireAttestations].
    public void requireAttestations(TableId table, int replicas, Entropy entropy) {
        core.requireAttestations(table, replicas, entropy);
    }

    /// See [ClientCore#retryWithoutLimits].
    public void retryWithoutLimits() {
        core.retryWithoutLimits();
    }

    /// What the session has seen.
    public SessionToken sessionToken() {
        return core.session().token();
    }

    /// Adds what the same session has seen through another client.
    public void importSession(SessionToken seen) {
        core.session().merge(seen);
    }

    /// The node that the client will use after the present one.
    NodeId nextNode() {
        int present = contacts.indexOf(core.contact());
        return contacts.get((present + 1) % contacts.size());
    }

    /// Closes its connection; the client continues at the next node.
    public void switchNode() {
        core.connectionLost(core.contact(), clock.monotonicNanos());
        drain();
    }

    /// Sets its clock's offset.
    public void setClockOffset(long millis) {
        clock.setOffset(millis);
    }

    /// Sends a request; `finished` receives the outcome once.
    public void submit(
            TableId table,
            ShardId shard,
            Consistency level,
            Operation operation,
            Duration deadline,
            Consumer<NodeOutcome> finished) {
        submit(
                new ClientRequest(
                        table, shard, List.of(level), operation, TraceContext.NONE, deadline),
                finished);
    }

    /// Sends a request; `finished` receives the outcome once.
    public void submit(ClientRequest errand, Consumer<NodeOutcome> finished) {
        submit(errand, Requester.FOREGROUND, finished);
    }

    public void submit(ClientRequest errand, Requester requester, Consumer<NodeOutcome> finished) {
        long ticket = core.submit(clock.monotonicNanos(), clock.wallMillis(), errand, requester);
        callbacks.put(ticket, finished);
        drain();
    }

    /// The time that a new transaction's id gets.
    public long clusterMillis() {
        return core.clusterTime(clock.monotonicNanos(), clock.wallMillis()).millis();
    }

    @Override
    public void received(NodeId from, Bytes frame) {
        core.received(world.contactOf(from), frame, clock.monotonicNanos());
        drain();
    }

    /// Sends pending frames and reports outcomes. A callback may submit the next request and so
    /// enter this method again; the outer call then does the work.
    private void drain() {
        if (draining) return;
        draining = true;
        List<FinishedRequest> done = core.drainResults();
        while (!done.isEmpty()) {
            done.forEach(this::finish);
            done = core.drainResults();
        }
        for (LinkChange change : core.drainLinkChanges())
            if (change instanceof LinkChange.Open open) core.linkOpened(open.expected().node());
        for (OutboundFrame out : core.drainFrames())
            world.network().send(place, endpoint, world.nodeAt(out.to()), out.frame());
        draining = false;
        armTimer();
    }

    private void finish(FinishedRequest finished) {
        Objects.requireNonNull(callbacks.remove(finished.ticket()), "a request finished twice")
                .accept(finished.outcome());
    }

    private void armTimer() {
        long due = core.nextTimerNanos();
        if (due == Long.MAX_VALUE) return;
        long at = clock.virtualNanosAt(due);
        if (at >= timerAt) return;
        timerAt = at;
        world.scheduler().at(at, () -> timerFired(at));
    }

    private void timerFired(long at) {
        if (timerAt != at) return;
        timerAt = Long.MAX_VALUE;
        core.elapsed(clock.monotonicNanos());
        drain();
    }
}
