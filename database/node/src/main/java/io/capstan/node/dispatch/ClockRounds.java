package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.directory.Directory;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Envelope;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.message.MessageSender;
import io.capstan.transaction.participant.Participant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Finds a time for a fresh snapshot with one question to each node, where the coordinator would
/// ask every shard and wake it. All requests of this node share the rounds. If a round cannot prove
/// its time, its requests go to the coordinator after all. If a node is only slow, asking the
/// shards would make it slower, so the round waits until the clocks' uncertainty has passed.
///
/// Invariants
/// 1. A request is answered only by a round that began after it arrived.
/// 2. At most one node is left out. No other has heard it lately, and it cannot commit alone. So
///    its commits are older than every clock.
///
/// See database/design/snapshots.md.
public final class ClockRounds implements HostPart {
    /// After this time without all answers, the next round begins beside it.
    private static final long PATIENCE_NANOS = 200_000_000;

    /// A suspect that has answered within this time may only be stalled.
    private static final long LONGEST_STALL_MILLIS = 5_000;

    private record Waiting(Request request, List<TableId> tables) {}

    private static final class Round {
        final long number;
        final List<Waiting> requests;
        final NodeId absent;
        final Set<NodeId> awaited;

        /// No acknowledged commit had a later timestamp at its start, and it has passed at the
        /// deadline.
        final HybridTime latestPossible;

        final long deadlineNanos;
        final long startNanos;
        HybridTime newest = HybridTime.ZERO;

        /// Without a proof it waits for its deadline: the shards of a stalled node would not answer
        /// sooner, and questions to all others would stall more nodes.
        boolean missesStalledNode;

        Round(
                long number,
                List<Waiting> requests,
                NodeId absent,
                List<NodeId> asked,
                CurrentTime now) {
            this.number = number;
            this.requests = requests;
            this.absent = absent;
            startNanos = now.monotonicNanos();
            awaited = new TreeSet<>(asked);
            latestPossible = HybridTime.ofMillis(Participant.latestStampMillis(now.wall()) + 1);
            deadlineNanos =
                    now.monotonicNanos()
                            + (latestPossible.millis() - now.wall().millis()) * 1_000_000;
        }
    }

    final NewestStamp stamps;
    private final NodeId self;
    private final Catalog catalog;
    private final Function<NodeId, Liveness> liveness;
    private final MessageSender messages;
    private final BiConsumer<Request, NodeOutcome> answer;
    private final Consumer<Request> askShards;
    private final LoneCommits loneCommits;
    private final RoundPauses pauses = new RoundPauses();
    private List<Waiting> waiting = new ArrayList<>();

    /// By their numbers.
    private final NavigableMap<Long, Round> running = new TreeMap<>();

    /// The newest round that each node has answered.
    private final Map<NodeId, Long> lastAnswered = new TreeMap<>();

    private long lastNumber;
    private long nextRoundNanos;

    ClockRounds(
            NodeId self,
            Catalog catalog,
            Function<NodeId, Liveness> liveness,
            MessageSender messages,
            BiConsumer<Request, NodeOutcome> answer,
            Consumer<Request> askShards,
            long nowNanos) {
        this.self = self;
        this.catalog = catalog;
        this.liveness = liveness;
        this.messages = messages;
        this.answer = answer;
        this.askShards = askShards;
        stamps = new NewestStamp(catalog, nowNanos);
        loneCommits = new LoneCommits(catalog);
        nextRoundNanos = nowNanos;
    }

    /// False if it is cheaper to ask the shards, or if that keeps the question within a region.
    boolean takes(Request request, List<String> names, CurrentTime now) {
        if (!catalog.allows(Feature.CLOCK_ROUNDS)) return false;
        List<TableId> tables = new ArrayList<>();
        int shards = 0;
        for (String name : names) {
            Optional<TableEntry> table = catalog.table(name);
            if (table.isEmpty()) return false;
            if (TransactionalTables.refusal(table.get()).isPresent()) continue;
            TableId id = table.get().id();
            if (catalog.row(Placement.key(id)).isPresent()
                    || catalog.row(Directory.key(id)).isPresent()) return false;
            tables.add(id);
            shards += catalog.shardsOf(id).size();
        }
        return shards > catalog.nodes().size() && waiting.add(new Waiting(request, tables));
    }

    void received(NodeId from, Bytes body, CurrentTime now) {
        switch (ClockMessage.decode(body)) {
            case ClockMessage.Question question -> send(from, answerTo(question, now));
            case ClockMessage.Answer given -> add(from, given, now);
        }
    }

    private ClockMessage.Answer answerTo(ClockMessage.Question question, CurrentTime now) {
        return new ClockMessage.Answer(
                question.round(), stamps.answer(question, now), catalog.version());
    }

    private void send(NodeId to, ClockMessage message) {
        messages.send(to, Envelope.ofNode(Envelope.CLOCK_ROUND, message.encode()));
    }

    @Override
    public void run(CurrentTime now) {
        if (nextTimerNanos() > now.monotonicNanos()) return;
        for (Round late : List.copyOf(running.values()))
            if (late.deadlineNanos <= now.monotonicNanos()) end(late, late.latestPossible, now);
        if (!waiting.isEmpty() && nextRoundNanos <= now.monotonicNanos()) begin(now);
    }

    @Override
    public long nextTimerNanos() {
        return Math.min(
                running.isEmpty() ? Long.MAX_VALUE : running.firstEntry().getValue().deadlineNanos,
                waiting.isEmpty() ? Long.MAX_VALUE : nextRoundNanos);
    }

    private void begin(CurrentTime now) {
        List<NodeId> asked = new ArrayList<>();
        List<NodeId> absent = new ArrayList<>();
        for (NodeEntry node : catalog.nodes())
            (isAwaited(node.id(), now) ? asked : absent).add(node.id());
        if (lastAnswered.size() > catalog.nodes().size()) lastAnswered.keySet().retainAll(asked);
        // Numbers follow the clock, so that a late answer for an earlier process fits no round.
        lastNumber = Math.max(lastNumber + 1, now.hybrid().value());
        var round =
                new Round(
                        lastNumber,
                        waiting,
                        absent.isEmpty() ? NodeId.NONE : absent.getFirst(),
                        asked,
                        now);
        running.put(round.number, round);
        nextRoundNanos = now.monotonicNanos() + PATIENCE_NANOS;
        waiting = new ArrayList<>();
        var question = new ClockMessage.Question(round.number, round.absent, asked);
        for (NodeId node : absent) {
            if (liveness.apply(node) == Liveness.SUSPECTED) send(node, question);
            round.missesStalledNode |= millisSinceAnsweredRound(node, now) < LONGEST_STALL_MILLIS;
        }
        if (absent.size() > 1 || !asked.contains(self) || loneCommits.arePossibleOn(round.absent)) {
            giveUpProof(round, now);
            return;
        }
        for (NodeId node : asked) if (!node.equals(self)) send(node, question);
        add(self, answerTo(question, now), now);
    }

    /// A suspect that still answers in time is probably only overloaded. Nobody could vouch for it,
    /// and questions to all shards would make its load worse. Being heard is not enough: a node
    /// that sends but receives nothing would hold up every round.
    private boolean isAwaited(NodeId node, CurrentTime now) {
        if (node.equals(self) || liveness.apply(node) == Liveness.ALIVE) return true;
        return millisSinceAnsweredRound(node, now)
                < Participant.latestStampMillis(now.wall()) - now.wall().millis();
    }

    private long millisSinceAnsweredRound(NodeId node, CurrentTime now) {
        return now.hybrid().millis() - new HybridTime(lastAnswered.getOrDefault(node, 0L)).millis();
    }

    private void giveUpProof(Round round, CurrentTime now) {
        if (round.missesStalledNode) round.awaited.clear();
        else end(round, HybridTime.ZERO, now);
    }

    private void add(NodeId from, ClockMessage.Answer given, CurrentTime now) {
        lastAnswered.merge(from, given.round(), Math::max);
        Round round = running.get(given.round());
        if (round == null || !round.awaited.remove(from)) return;
        round.newest = HybridTime.max(round.newest, given.newest());
        // Only the newest catalog tells what the absent node could do alone.
        boolean isInDoubt =
                given.newest().equals(HybridTime.ZERO)
                        || (!round.absent.equals(NodeId.NONE)
                                && given.catalogVersion() > catalog.version());
        if (isInDoubt || loneCommits.arePossibleOn(round.absent)) giveUpProof(round, now);
        else if (round.awaited.isEmpty()) end(round, round.newest, now);
    }

    /// `time` is zero if the shards must be asked.
    private void end(Round round, HybridTime time, CurrentTime now) {
        running.remove(round.number);
        if (round.number == lastNumber)
            nextRoundNanos = now.monotonicNanos() + pauseAfter(round, now);
        for (Waiting each : round.requests) {
            if (!time.equals(HybridTime.ZERO))
                answer.accept(
                        each.request,
                        new Outcome.Done(
                                new TransactionResult.FreshTime(each.tables, List.of()),
                                ShardId.SYSTEM,
                                ReadPosition.atIndex(0, HybridTime.ZERO),
                                time));
            else askShards.accept(each.request);
        }
    }

    /// A round that has ended without all answers says nothing about their time.
    private long pauseAfter(Round round, CurrentTime now) {
        int nodes = catalog.nodes().size();
        if (!round.awaited.isEmpty() || round.missesStalledNode)
            return RoundPauses.leastNanos(nodes);
        long tookNanos = now.monotonicNanos() - round.startNanos;
        return Math.min(PATIENCE_NANOS, pauses.nanosAfter(tookNanos, round.requests.size(), nodes));
    }
}
