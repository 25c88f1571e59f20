package io.capstan.client;

import io.capstan.client.attest.Offer;
import io.capstan.client.attest.OfferCheck;
import io.capstan.client.attest.Rosters;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.SessionKey;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.PrivateKeys;
import io.capstan.core.port.Entropy;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.scan.MultiShardScan;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.RequestCodec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tables of a session whose replicas may lie, and what the session believes about their
/// requests.
///
/// Invariants
/// 1. A request is done only with an outcome that f+1 voters have attested.
/// 2. A command counts as refused only if [enough contacts][Rosters#witnesses] have refused it
///    alike. One alone could have passed it on nevertheless.
/// 3. Only contacts are heard. A liar could name itself as a leader, and speak again over the link.
final class AttestedTables {
    private final NodeId endpoint;
    private final ClientId session;
    private final List<NodeId> contacts;
    private final FramePacker frames;
    private final Map<TableId, Rosters> tables = new TreeMap<>();
    private final Map<TableId, Envelope> keys = new TreeMap<>();
    private @Nullable OfferCheck check;

    AttestedTables(NodeId endpoint, ClientId session, List<NodeId> contacts, FramePacker frames) {
        this.endpoint = endpoint;
        this.session = session;
        this.contacts = List.copyOf(contacts);
        this.frames = frames;
    }

    void add(TableId table, int replicas, Entropy entropy) {
        if (tables.containsKey(table)) return;
        if (check == null) check = new OfferCheck(new PrivateKeys(PrivateKeys.drawSecret(entropy)));
        keys.put(
                table, new SessionKey(session, endpoint, table, check.agreementKey()).toEnvelope());
        tables.put(table, new Rosters(table, replicas, contacts.size()));
        askForRoster(table);
    }

    private void askForRoster(TableId table) {
        Envelope question = Roster.question(table).toEnvelope();
        for (NodeId contact : contacts) frames.add(contact, question);
    }

    /// Only reads and writes of rows are attested.
    boolean covers(PendingRequest pending) {
        if (tables.isEmpty() || !tables.containsKey(pending.request.table())) return false;
        Operation operation = pending.operation();
        return !pending.asksTime()
                && !operation.isTransactional()
                && (operation instanceof Command
                        || operation instanceof Query.Get
                        || operation instanceof Query.Scan);
    }

    /// Sends the session's key ahead of the request. The contact may have lost an earlier copy.
    void introduce(PendingRequest pending, NodeId contact) {
        frames.addOnce(contact, Objects.requireNonNull(keys.get(pending.request.table())));
    }

    boolean hears(NodeId sender) {
        return contacts.contains(sender);
    }

    /// Returns whether the session believes another roster now.
    boolean rosterReceived(NodeId from, Roster roster) {
        Rosters known = tables.get(roster.table());
        return known != null && hears(from) && known.claimed(from, roster);
    }

    /// The outcome that this contact has proven. If it claims one and cannot prove it, the roster
    /// may be old.
    Optional<OfferCheck.Proven> proven(PendingRequest pending, NodeId contact, long now) {
        Offer offer = pending.offerOf(contact);
        if (offer.done().isEmpty()) return Optional.empty();
        Rosters rosters = rostersOf(pending);
        Request request = RequestCodec.INSTANCE.decode(pending.encoded);
        Optional<OfferCheck.Proven> proven =
                Objects.requireNonNull(check).check(request, offer, rosters);
        if (rosters.isQuestionDue(now, proven.isEmpty())) askForRoster(request.table());
        if (proven.isEmpty())
            pending.lastUnknown = Optional.of(new Outcome.Unknown(rosters.whyUnproven()));
        return proven;
    }

    /// Whether the contacts are so few that the session must take the word of a single one.
    boolean trustsEachContact(PendingRequest pending) {
        return rostersOf(pending).witnesses() == 1;
    }

    boolean isConfirmed(PendingRequest pending, Refusal refusal) {
        long alike =
                pending.offers().values().stream()
                        .filter(its -> its.isRefusal(refusal.code()))
                        .count();
        return alike >= rostersOf(pending).witnesses();
    }

    /// The router cannot join the pages of several shards for this session, because each needs its
    /// own proof. Returns the whole outcome, or else turns the request to the next shard.
    Optional<NodeOutcome> complete(
            PendingRequest pending, OfferCheck.Proven proven, InFlightWindow window) {
        ShardDescriptor shard = proven.shard();
        if (pending.scan == null
                && pending.request.shard().isNone()
                && pending.operation() instanceof Query.Scan first)
            pending.scan = new MultiShardScan(first);
        MultiShardScan scan = pending.scan;
        if (scan == null) return Optional.of(proven.done());

        Optional<ShardDescriptor> next =
                rostersOf(pending).believed().shardAt(shard.range().until());
        if (next.isEmpty() && scan.reachesPast(shard))
            return Optional.of(
                    new Refusal(
                            ErrorCode.SHARD_MOVED,
                            "the nodes do not know the shard after "
                                    + shard.shard()
                                    + "; try again"));
        Optional<NodeOutcome> whole =
                scan.addPage(proven.done(), (Result.Rows) proven.done().result(), shard);
        if (whole.isPresent()) return whole;
        window.remove(pending);
        pending.continueScan(next.orElseThrow().shard(), scan.next());
        window.enqueueFirst(pending);
        return Optional.empty();
    }

    private Rosters rostersOf(PendingRequest pending) {
        return Objects.requireNonNull(tables.get(pending.request.table()));
    }
}
