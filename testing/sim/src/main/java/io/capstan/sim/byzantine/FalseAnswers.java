package io.capstan.sim.byzantine;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.AttestationCodec;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.RosterCodec;
import io.capstan.core.attest.Statement;
import io.capstan.core.attest.VoterAnswer;
import io.capstan.core.attest.VoterAnswerCodec;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.keys.MacKeys;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.node.message.MessageSender;
import io.capstan.sim.world.SimNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The lies that a node tells routers and clients. A false outcome follows from the true one alone,
/// so that several liars tell the same.
final class FalseAnswers {
    /// How many routed requests are remembered; beyond it the oldest is forgotten.
    private static final int MAX_ROUTED = 1_024;

    private final SimNode node;
    private final KnownKeys keys;
    private final Keyring keyring;
    private final Randomness random;
    private final LinkedHashMap<RequestId, Request> routed = new LinkedHashMap<>();
    private final LinkedHashMap<RequestId, List<Attestation>> attested = new LinkedHashMap<>();
    private final Map<NodeId, MessageSender.RequestOutcome> lastProven = new TreeMap<>();
    private final Map<NodeId, Optional<MacKeys>> clients = new TreeMap<>();

    FalseAnswers(SimNode node, KnownKeys keys, Randomness random) {
        this.node = node;
        this.keys = keys;
        this.random = random;
        keyring = keys.keyringOf(node);
    }

    /// Remembers the requests that the node sends to the voters of these shards.
    void observe(Envelope envelope, Set<ShardId> shards) {
        if (envelope.kind() != Envelope.REQUEST || !shards.contains(envelope.shard())) return;
        Request request = RequestCodec.INSTANCE.decode(envelope.body());
        if (request.operation() instanceof AdminOperation
                || request.operation() instanceof Query.Digest) return;
        routed.put(request.id(), request);
        if (routed.size() > MAX_ROUTED) routed.pollFirstEntry();
    }

    /// A false answer that is properly authenticated, or else the true one with a MAC that
    /// convinces only the router.
    Envelope asVoter(NodeId router, Envelope envelope, boolean isFalse) {
        if (envelope.kind() != Envelope.VOTER_ANSWER) return envelope;
        VoterAnswer real = VoterAnswerCodec.INSTANCE.decode(envelope.body());
        NodeOutcome told = isFalse ? falsify(real.outcome()) : real.outcome();
        Bytes statement = new Statement(real.question(), Statement.answer(told)).bytes();
        Bytes mac = keyring.mac(router, statement).orElse(Bytes.EMPTY);
        Bytes clientMac = macFor(real.client(), isFalse ? statement : Bytes.EMPTY);
        return new VoterAnswer(real.id(), real.question(), told, mac, real.client(), clientMac)
                .toEnvelope();
    }

    /// Gives out its own key as that of every voter, and attests false outcomes in all their names,
    /// or refuses what was carried out.
    List<Envelope> asContact(NodeId client, Envelope envelope) {
        if (!keys.trustsNoContact(client)) return List.of(envelope);
        if (envelope.kind() == Envelope.ROSTER)
            return List.of(withOwnKey(RosterCodec.INSTANCE.decode(envelope.body())));
        if (envelope.kind() != Envelope.OUTCOME) return List.of(envelope);
        MessageSender.RequestOutcome real = MessageSender.decodeOutcome(envelope);
        Request request = routed.get(real.id());
        if (request == null) return List.of(envelope);

        NodeOutcome told =
                random.chance(0.3)
                        ? new Refusal(ErrorCode.PERMISSION_DENIED, "a lie")
                        : falsify(real.outcome());
        Bytes mac = macFor(client, Statement.of(request, told).bytes());
        List<Envelope> forged = new ArrayList<>();
        for (NodeId voter : keys.nodes())
            forged.add(new Attestation(real.id(), voter, mac).toEnvelope());
        forged.add(outcome(real.id(), told));
        return forged;
    }

    /// Answers a request with the outcome and the true attestations of the client's one before it.
    List<Envelope> withOldProof(NodeId client, Envelope envelope) {
        if (!keys.trustsNoContact(client)) return List.of(envelope);
        if (envelope.kind() == Envelope.ATTESTATION) {
            Attestation real = AttestationCodec.INSTANCE.decode(envelope.body());
            attested.computeIfAbsent(real.id(), _ -> new ArrayList<>()).add(real);
            if (attested.size() > MAX_ROUTED) attested.pollFirstEntry();
        }
        if (envelope.kind() != Envelope.OUTCOME) return List.of(envelope);
        MessageSender.RequestOutcome real = MessageSender.decodeOutcome(envelope);
        MessageSender.RequestOutcome old =
                attested.containsKey(real.id()) ? lastProven.put(client, real) : null;
        if (old == null) return List.of(envelope);
        List<Envelope> replayed = new ArrayList<>();
        for (Attestation each : attested.getOrDefault(old.id(), List.of()))
            replayed.add(new Attestation(real.id(), each.voter(), each.mac()).toEnvelope());
        replayed.add(outcome(real.id(), old.outcome()));
        return replayed;
    }

    private static Envelope outcome(RequestId id, NodeOutcome told) {
        Bytes body = RequestIdCodec.INSTANCE.encode(id).concat(OutcomeCodec.INSTANCE.encode(told));
        return Envelope.ofNode(Envelope.OUTCOME, body);
    }

    private Envelope withOwnKey(Roster roster) {
        keys.of(node)
                .ifPresent(own -> roster.agreementKeys().replaceAll((_, _) -> own.agreementKey()));
        return roster.toEnvelope();
    }

    private Bytes macFor(NodeId client, Bytes statement) {
        return clients.computeIfAbsent(client, _ -> keys.between(node, client))
                .map(shared -> shared.mac(statement))
                .orElse(Bytes.EMPTY);
    }

    private static NodeOutcome falsify(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)) return outcome;
        return done.withResult(
                switch (done.result()) {
                    case Result.Rows found -> new Result.Rows(List.of(), found.continuation());
                    case Result.ConditionFailed _ -> Result.WRITTEN;
                    case Result.Written _ ->
                            new Result.ConditionFailed(Bytes.utf8("a lie"), List.of());
                    default -> done.result();
                });
    }
}
