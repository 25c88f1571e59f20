package io.capstan.client.attest;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.Statement;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.MacKeys;
import io.capstan.core.keys.PrivateKeys;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Decides whether an [Offer] proves its outcome: f+1 voters of the right shard must have attested
/// exactly this outcome of exactly this request.
public final class OfferCheck {
    private final PrivateKeys keys;
    private final Map<NodeId, Shared> shared = new TreeMap<>();

    private record Shared(Bytes agreementKey, Optional<MacKeys> macs) {}

    /// An outcome whose evidence names the voters that have attested it, and its shard.
    public record Proven(Outcome.Done done, ShardDescriptor shard) {}

    public OfferCheck(PrivateKeys keys) {
        this.keys = keys;
    }

    /// The public key for which replicas must attest.
    public Bytes agreementKey() {
        return keys.agreementKey();
    }

    public Optional<Proven> check(Request request, Offer offer, Rosters rosters) {
        Outcome.Done done = offer.done().orElse(null);
        if (done == null) return Optional.empty();
        ShardDescriptor shard = rosters.shard(done.shard());
        if (shard == null || !fits(request, done, shard)) return Optional.empty();
        List<NodeId> voters = Statement.voters(shard);
        List<Bytes> statements = statements(request, done);
        List<NodeId> attesting = new ArrayList<>(voters.size());
        for (Attestation each : offer.attestations())
            if (voters.contains(each.voter())
                    && !attesting.contains(each.voter())
                    && attestsAny(each, statements, rosters.believed()))
                attesting.add(each.voter());
        if (attesting.size() < Statement.quorum(voters.size())) return Optional.empty();
        ReplicaEvidence evidence = new ReplicaEvidence(attesting, List.of(), Optional.empty());
        return Optional.of(new Proven(done.withEvidence(evidence), shard));
    }

    /// A replica refuses keys that are not its own, but any shard answers a scan. And a router can
    /// use the id of a read for a write, whose outcome the replicas then give to both.
    private static boolean fits(Request request, Outcome.Done done, ShardDescriptor shard) {
        if ((request.operation() instanceof Query) != (done.result() instanceof Result.Rows))
            return false;
        if (!request.shard().isNone()) return request.shard().equals(shard.shard());
        if (!(request.operation() instanceof Query.Scan scan)) return true;
        Bytes from = shard.partitioning() == Partitioning.RANGE ? scan.from() : Bytes.EMPTY;
        return shard.range().contains(scan.after().compareTo(from) > 0 ? scan.after() : from);
    }

    private static List<Bytes> statements(Request request, Outcome.Done done) {
        Statement asked = Statement.of(request, done);
        if (!Statement.isWeakRead(request)) return List.of(asked.bytes());
        Bytes ordered = Statement.question(Statement.ordered(request));
        return List.of(asked.bytes(), new Statement(ordered, asked.answer()).bytes());
    }

    private boolean attestsAny(Attestation attestation, List<Bytes> statements, Roster roster) {
        Bytes key = roster.agreementKeys().get(attestation.voter());
        if (key == null) return false;
        Shared known = shared.get(attestation.voter());
        if (known == null || !known.agreementKey.equals(key)) {
            known = new Shared(key, keys.sharedWith(key));
            shared.put(attestation.voter(), known);
        }
        MacKeys macs = known.macs.orElse(null);
        if (macs == null) return false;
        for (Bytes each : statements) if (macs.verify(each, attestation.mac())) return true;
        return false;
    }
}
