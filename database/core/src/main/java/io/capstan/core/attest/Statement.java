package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Digests;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// What a replica vouches for: "this request has this outcome". Both parts are digests of what all
/// honest replicas have in common, so the route, the trace and the wording of a refusal are left
/// out.
public record Statement(Bytes question, Bytes answer) {
    /// Keeps these MACs apart from those of messages between replicas.
    private static final Bytes PURPOSE = Bytes.utf8("capstan answer");

    private static final int USUAL_REQUEST_BYTES = 384;

    public static Statement of(Request request, NodeOutcome outcome) {
        return new Statement(question(request), answer(outcome));
    }

    /// The level and token of a weak read count, or the router could ask for less than the client
    /// did. It may ask for more: see [#ordered].
    public static Bytes question(Request request) {
        boolean isWeak = isWeakRead(request);
        Request essence =
                new Request(
                        request.tag(),
                        NodeId.NONE,
                        request.table(),
                        ShardId.NONE,
                        0,
                        isWeak ? request.level() : Consistency.LINEARIZABLE,
                        isWeak ? request.token() : SessionToken.NONE,
                        TraceContext.NONE,
                        request.operation());
        WireWriter out = new WireWriter(USUAL_REQUEST_BYTES);
        RequestCodec.INSTANCE.write(essence, out);
        return Digests.sha256(out.take());
    }

    public static Bytes answer(NodeOutcome outcome) {
        NodeOutcome essence =
                switch (outcome) {
                    case Outcome.Done done -> done.withEvidence(ReplicaEvidence.NONE);
                    case Refusal refused -> new Refusal(refused.code(), "");
                    case Outcome.Redirected redirected -> redirected;
                    case Outcome.Unknown unknown -> unknown;
                };
        return Digests.sha256(OutcomeCodec.INSTANCE.encode(essence));
    }

    /// Whether each replica answers from wherever its state happens to be.
    public static boolean isWeakRead(Request request) {
        return request.operation() instanceof Query
                && !(request.level() instanceof Consistency.Linearizable);
    }

    /// The same request as a linearizable one, which all replicas answer from the same state.
    public static Request ordered(Request request) {
        return new Request(
                request.tag(),
                request.origin(),
                request.table(),
                request.shard(),
                request.epoch(),
                Consistency.LINEARIZABLE,
                request.token(),
                request.trace(),
                request.operation());
    }

    /// How many of these voters must say the same: f+1, and never a single one.
    public static int quorum(int voters) {
        return Math.max(1, (voters - 1) / 3) + 1;
    }

    /// The nodes whose statements about the shard count.
    public static List<NodeId> voters(ShardDescriptor shard) {
        List<NodeId> voters = new ArrayList<>(shard.members().size());
        for (Member member : shard.members())
            if (shard.configuration().isVoter(member.replica()) && !voters.contains(member.node()))
                voters.add(member.node());
        return voters;
    }

    /// What a MAC covers.
    public Bytes bytes() {
        return PURPOSE.concat(question).concat(answer);
    }
}
