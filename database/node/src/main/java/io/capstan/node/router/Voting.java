package io.capstan.node.router;

import io.capstan.core.attest.Statement;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.keys.Attestations;
import io.capstan.node.keys.Tally;
import io.capstan.node.keys.Vote;
import java.util.List;
import java.util.Optional;

/// The router's way with a shard whose replicas may lie: it asks all voters at once, and takes the
/// outcome that f+1 of them give.
///
/// A command that has left may take effect although f+1 voters refuse it: a lying primary needs
/// only one honest voter that has it. So it is certainly refused only before it is sent.
final class Voting {
    /// What the router does after a vote.
    sealed interface Step {
        record Agreed(NodeOutcome outcome) implements Step {}

        enum Open implements Step {
            WAIT,
            ASK_NOW,
            ASK_SOON
        }
    }

    private final RouterContext context;
    private final Catalog catalog;
    private final Attestations attestations;

    Voting(RouterContext context, Catalog catalog, Attestations attestations) {
        this.context = context;
        this.catalog = catalog;
        this.attestations = attestations;
    }

    boolean isNeeded(Request request, ShardDescriptor shard) {
        return catalog.has(shard, Trait.BYZANTINE) && Attestations.goesToAllVoters(request);
    }

    /// A client with a key joins the pages of a scan itself.
    boolean leavesScanToClient(Request request) {
        return attestations.hasKey(request);
    }

    /// Why a command is not even sent; empty if it is.
    Optional<Refusal> refusal(Request request, ShardDescriptor shard) {
        if (!(request.operation() instanceof Command)) return Optional.empty();
        List<NodeId> dead = Statement.voters(shard);
        dead.removeIf(node -> context.liveness(node) != Liveness.DEAD);
        if (dead.isEmpty() || catalog.serves(shard, node -> !dead.contains(node)))
            return Optional.empty();
        return Refusal.refused(
                ErrorCode.NO_QUORUM,
                "shard "
                        + shard.shard()
                        + " needs more than two thirds of its replicas, and "
                        + dead
                        + " do not answer; restart them, then retry");
    }

    void ask(RoutedRequest each, ShardDescriptor shard) {
        Request routed =
                each.request.withShard(shard.shard(), shard.epoch()).withOrigin(context.self());
        if (each.scan != null) routed = routed.withOperation(each.scan.next());
        if (each.isOrdered) routed = Statement.ordered(routed);

        Tally tally = new Tally(routed, shard, attestations.lies()).continuing(each.tally);
        each.tally = tally;
        each.attemptStarted(context.self());
        each.askedNodes.clear();
        each.askedNodes.addAll(tally.voters());
        each.mayHaveWritten |= each.changesState();
        attestations.introduce(each.request, tally.voters());
        context.askAll(tally.voters(), routed);
    }

    /// Voters answer a weak read from different states. If that leaves no agreement, the read is
    /// ordered like a write.
    static Step count(RoutedRequest each, Tally tally, Vote vote) {
        boolean counts = tally.add(vote);
        Optional<NodeOutcome> agreed = counts ? tally.agreement(vote) : Optional.empty();
        if (agreed.isPresent()) return new Step.Agreed(agreed.get());

        boolean isSplit = counts && tally.isComplete();
        if (isSplit && !each.isOrdered && Statement.isWeakRead(each.request)) {
            each.isOrdered = true;
            return Step.Open.ASK_NOW;
        }
        boolean isFruitless = isSplit || vote.outcome() instanceof Outcome.Unknown;
        // Once for each attempt, or a liar could put the next one off for ever.
        return isFruitless && each.currentNode != null ? Step.Open.ASK_SOON : Step.Open.WAIT;
    }
}
