package io.capstan.node.keys;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.RosterCodec;
import io.capstan.core.attest.SessionKey;
import io.capstan.core.attest.SessionKeyCodec;
import io.capstan.core.attest.Statement;
import io.capstan.core.attest.VoterAnswer;
import io.capstan.core.attest.VoterAnswerCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.RefusalWords;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.Envelope;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// A node's part in the exchange that [io.capstan.core.attest] describes, as voter and as router.
public final class Attestations {
    /// Decides whether a client may send the key of `session`, or without one ask for a roster.
    public interface Rule {
        boolean allows(NodeId client, Optional<ClientId> session, TableEntry table);
    }

    /// Once the rosters of a turn have named so many shards, further questions are dropped, because
    /// rosters are far larger than their questions. Clients ask again.
    static final int MAX_ROSTER_SHARDS_PER_TURN = 4_096;

    private final NodeId self;
    private final Catalog catalog;
    private final Keyring keyring;
    private final BiConsumer<NodeId, Envelope> network;
    private final SessionKeys sessions;
    private final WitnessedLies lies;
    private int rosterShards;
    private long turn;

    public Attestations(
            NodeId self,
            Catalog catalog,
            Keyring keyring,
            WitnessedLies lies,
            BiConsumer<NodeId, Envelope> network) {
        this.self = self;
        this.catalog = catalog;
        this.keyring = keyring;
        this.lies = lies;
        this.network = network;
        sessions = new SessionKeys(keyring);
    }

    /// Of a node that has no keys.
    public static Attestations none(NodeId self, Catalog catalog) {
        return new Attestations(
                self, catalog, Keyring.NONE, new WitnessedLies(catalog, _ -> {}), (_, _) -> {});
    }

    /// A digest does not: it describes one replica, which it names.
    public static boolean goesToAllVoters(Request request) {
        return !(request.operation() instanceof Query.Digest);
    }

    public WitnessedLies lies() {
        return lies;
    }

    public void startTurn() {
        rosterShards = 0;
        turn++;
    }

    /// Takes a session's key, a question for a roster, or a voter's answer. Returns the vote, if it
    /// is one and authentic.
    public Optional<Vote> received(NodeId from, Envelope envelope, Rule rule) {
        Bytes body = envelope.body();
        if (envelope.kind() == Envelope.VOTER_ANSWER)
            return authentic(from, VoterAnswerCodec.INSTANCE.decode(body));
        if (envelope.kind() == Envelope.SESSION_KEY)
            keyReceived(from, SessionKeyCodec.INSTANCE.decode(body), rule);
        else if (from.isClient()) sendRoster(from, RosterCodec.INSTANCE.decode(body).table(), rule);
        return Optional.empty();
    }

    /// A voter's catalog may be older than the router's, so it does not look for the table.
    private void keyReceived(NodeId from, SessionKey key, Rule rule) {
        if (!from.isClient()
                || (from.equals(key.endpoint())
                        && isAllowed(from, Optional.of(key.session()), key.table(), rule)))
            sessions.put(from, key);
    }

    private boolean isAllowed(NodeId client, Optional<ClientId> session, TableId id, Rule rule) {
        TableEntry table = catalog.table(id).orElse(null);
        return table != null
                && catalog.protocol(table).has(Trait.BYZANTINE)
                && rule.allows(client, session, table);
    }

    private void sendRoster(NodeId client, TableId table, Rule rule) {
        if (rosterShards >= MAX_ROSTER_SHARDS_PER_TURN
                || !isAllowed(client, Optional.empty(), table, rule)) return;
        Roster roster = roster(table);
        rosterShards += roster.shards().size();
        network.accept(client, roster.toEnvelope());
    }

    private Roster roster(TableId table) {
        List<ShardDescriptor> shards = List.copyOf(catalog.shardsOf(table).values());
        SortedMap<NodeId, Bytes> keys = new TreeMap<>();
        for (ShardDescriptor shard : shards)
            for (NodeId voter : Statement.voters(shard))
                NodeKeys.published(catalog, voter)
                        .ifPresent(its -> keys.put(voter, its.agreement()));
        return new Roster(table, shards, keys);
    }

    // ---- as router --------------------------------------------------------------------------

    /// Whether the request's client checks the answers itself.
    public boolean hasKey(Request request) {
        return sessions.of(request.origin(), request) != null;
    }

    /// Gives the voters the key of the client, if it has one. Call it before sending the request.
    public void introduce(Request ofClient, List<NodeId> voters) {
        SessionKeys.Known known = sessions.of(ofClient.origin(), ofClient);
        if (known == null) return;
        for (NodeId voter : voters) {
            if (!known.isDueFor(voter, turn)) continue;
            if (voter.equals(self)) sessions.put(self, known.key);
            else network.accept(voter, known.key.toEnvelope());
        }
    }

    private Optional<Vote> authentic(NodeId from, VoterAnswer answer) {
        Statement statement = new Statement(answer.question(), Statement.answer(answer.outcome()));
        return keyring.verifyMac(from, statement.bytes(), answer.mac())
                ? Optional.of(accept(from, statement, answer))
                : Optional.empty();
    }

    /// Also passes on attestations that come after the outcome has left: the router cannot see
    /// whether the earlier ones are valid.
    private Vote accept(NodeId voter, Statement statement, VoterAnswer answer) {
        if (answer.client().isClient())
            network.accept(
                    answer.client(),
                    new Attestation(answer.id(), voter, answer.clientMac()).toEnvelope());
        Vote vote =
                new Vote(
                        voter,
                        answer.id(),
                        statement,
                        RefusalWords.received(answer.outcome(), catalog.clusterVersion()));
        lies.check(vote);
        return vote;
    }

    // ---- as voter ---------------------------------------------------------------------------

    /// Sends a replica's outcome to a router; returns the vote instead if that is this node's.
    ///
    /// `request` must be the one that the replica has worked on. A router can send two under one
    /// id, and must not get the outcome of one attested for the other.
    public Optional<Vote> answer(NodeId router, Request request, NodeOutcome outcome) {
        Statement statement = Statement.of(request, outcome);
        Bytes data = statement.bytes();
        SessionKeys.Known known =
                outcome instanceof Outcome.Done ? sessions.of(router, request) : null;
        Bytes clientMac = known == null ? Bytes.EMPTY : known.mac(data);
        NodeId client = known == null ? NodeId.NONE : known.key.endpoint();
        Bytes mac =
                router.equals(self) ? Bytes.EMPTY : keyring.mac(router, data).orElse(Bytes.EMPTY);
        VoterAnswer answer =
                new VoterAnswer(
                        request.id(),
                        statement.question(),
                        RefusalWords.toSend(outcome, catalog.clusterVersion()),
                        mac,
                        client,
                        clientMac);
        if (router.equals(self)) return Optional.of(accept(self, statement, answer));
        if (!mac.isEmpty()) network.accept(router, answer.toEnvelope());
        return Optional.empty();
    }
}
