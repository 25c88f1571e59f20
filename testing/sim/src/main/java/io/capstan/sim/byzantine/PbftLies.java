package io.capstan.sim.byzantine;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Digests;
import io.capstan.core.keys.Keyring;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.pbft.message.Authenticator;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Payload;
import io.capstan.replication.pbft.message.Payload.BatchReply;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.Suspect;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.Payload.Votes;
import io.capstan.replication.pbft.message.PayloadCodec;
import io.capstan.replication.pbft.message.PbftCodec;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The lies that a PBFT replica tells the others. All carry a valid MAC.
final class PbftLies {
    /// How many batches of the second history are remembered; beyond it the oldest is forgotten.
    private static final int MAX_SUBSTITUTES = 1_024;

    private static final long HOUR_MILLIS = 3_600_000;

    private final Keyring keyring;
    private final Randomness random;

    /// The digest that the deceived side was told, by that of the true batch.
    private final LinkedHashMap<Bytes, Bytes> substitutes = new LinkedHashMap<>();

    PbftLies(Keyring keyring, Randomness random) {
        this.keyring = keyring;
        this.random = random;
    }

    static boolean isProposal(Envelope envelope) {
        return payloadOf(envelope).filter(PrePrepare.class::isInstance).isPresent();
    }

    static boolean isSnapshot(Envelope envelope) {
        return payloadOf(envelope).filter(SnapshotReply.class::isInstance).isPresent();
    }

    /// Tells the receiver a second history that is valid in itself, votes for it without waiting
    /// for anybody, and hides in a view change what it has prepared.
    Envelope equivocate(NodeId to, Envelope envelope) {
        return rewrite(
                to,
                envelope,
                payload ->
                        switch (payload) {
                            case PrePrepare(long epoch, long view, Batch batch) ->
                                    new PrePrepare(epoch, view, substitute(batch));
                            case Votes votes ->
                                    hasty(
                                            votes,
                                            substitute(votes.committed()),
                                            substitute(votes.accepted()));
                            case ViewChange change -> forgetful(change, envelope.shard());
                            default -> payload;
                        });
    }

    private Batch substitute(Batch real) {
        List<Bytes> commands = real.commands();
        Batch other =
                Batch.of(
                        real.sequence(),
                        substitutes.getOrDefault(real.parent(), real.parent()),
                        real.stamp(),
                        real.firstView(),
                        commands.subList(Math.min(1, commands.size()), commands.size()),
                        real.reads(),
                        real.descriptor());
        substitutes.put(real.digest(), other.digest());
        if (substitutes.size() > MAX_SUBSTITUTES) substitutes.pollFirstEntry();
        return other;
    }

    private Chain substitute(Chain real) {
        return new Chain(
                real.first(),
                real.digests().stream().map(each -> substitutes.getOrDefault(each, each)).toList());
    }

    private static Votes hasty(Votes real, Chain committed, Chain accepted) {
        return new Votes(
                real.epoch(),
                real.view(),
                real.active(),
                real.stable(),
                committed,
                accepted,
                Math.max(real.prepared(), accepted.last()),
                real.asks());
    }

    private Payload forgetful(ViewChange real, ShardId shard) {
        ViewChange empty =
                new ViewChange(
                        real.epoch(),
                        real.view(),
                        real.replica(),
                        real.stable(),
                        real.committed(),
                        List.of(),
                        List.of(),
                        Bytes.EMPTY);
        return new Authenticator(keyring, shard).sign(empty).orElse(real);
    }

    /// Speaks for another replica, sends bytes that mean anything, or breaks a rule of the message.
    Envelope forge(NodeId to, Envelope envelope) {
        if (random.chance(0.15)) {
            ReplicaId other =
                    new ReplicaId(Math.max(1, envelope.from().value() + random.between(-2, 2)));
            return seal(to, envelope, other, bodyOf(envelope));
        }
        if (random.chance(0.15)) return seal(to, envelope, envelope.from(), flip(bodyOf(envelope)));
        return rewrite(
                to,
                envelope,
                payload ->
                        switch (payload) {
                            case PrePrepare(long epoch, long view, Batch batch) ->
                                    new PrePrepare(
                                            epoch,
                                            view,
                                            random.chance(0.7)
                                                    ? invented(batch)
                                                    : postdated(batch));
                            case Votes votes when random.chance(0.3) ->
                                    new Suspect(
                                            votes.epoch(), votes.view() + random.between(1, 1_000));
                            case Votes votes -> hasty(votes, votes.accepted(), votes.accepted());
                            case NewView(long epoch, long view, var changes) ->
                                    new NewView(
                                            epoch,
                                            view,
                                            Collections.nCopies(
                                                    changes.size(), changes.getFirst()));
                            case ViewChange change ->
                                    change.withSignature(flip(change.signature()));
                            default -> payload;
                        });
    }

    /// Its puts have values that no client has written.
    private Batch invented(Batch real) {
        List<Bytes> commands = real.commands().stream().map(this::withOtherValues).toList();
        return Batch.of(
                real.sequence(),
                real.parent(),
                real.stamp(),
                real.firstView(),
                commands,
                real.reads(),
                real.descriptor());
    }

    private Bytes withOtherValues(Bytes encoded) {
        if (!(CommandCodec.INSTANCE.decode(encoded) instanceof Command.ConditionalWrite write))
            return encoded;
        List<Mutation> mutations =
                write.mutations().stream()
                        .map(each ->
                                each instanceof Mutation.Put put
                                        ? new Mutation.Put(put.key(), flip(put.value()))
                                        : each)
                        .toList();
        return CommandCodec.INSTANCE.encode(
                new Command.ConditionalWrite(write.tag(), write.conditions(), mutations));
    }

    private static Batch postdated(Batch real) {
        return Batch.of(
                real.sequence(),
                real.parent(),
                real.stamp().plusMillis(HOUR_MILLIS),
                real.firstView(),
                real.commands(),
                real.reads(),
                real.descriptor());
    }

    /// Spoils all that helps another replica to catch up, under the true digest or a matching one.
    Envelope corruptTransfer(NodeId to, Envelope envelope) {
        return rewrite(
                to,
                envelope,
                payload ->
                        switch (payload) {
                            case SnapshotReply reply -> corrupt(reply);
                            case History(Chain digests, var batches) ->
                                    new History(
                                            digests, batches.stream().map(this::invented).toList());
                            case BatchReply(Batch batch) -> new BatchReply(invented(batch));
                            default -> payload;
                        });
    }

    private Payload corrupt(SnapshotReply reply) {
        SnapshotChunk real = reply.chunk().orElse(null);
        if (real == null)
            return new SnapshotReply(
                    reply.checkpoint(), reply.number(), flip(reply.digest()), Optional.empty());
        SnapshotChunk chunk =
                new SnapshotChunk(
                        real.index(),
                        real.term(),
                        real.descriptor(),
                        real.number(),
                        real.last(),
                        flip(real.data()));
        return random.chance(0.5)
                ? SnapshotReply.of(reply.checkpoint(), chunk, true)
                : new SnapshotReply(
                        reply.checkpoint(), reply.number(), reply.digest(), Optional.of(chunk));
    }

    private Envelope rewrite(NodeId to, Envelope envelope, UnaryOperator<Payload> lie) {
        try {
            return payloadOf(envelope)
                    .map(lie)
                    .map(told ->
                            seal(to, envelope, envelope.from(), PayloadCodec.INSTANCE.encode(told)))
                    .orElse(envelope);
        } catch (MalformedDataException e) {
            return envelope; // An earlier fault has made nonsense of a command.
        }
    }

    private Envelope seal(NodeId to, Envelope real, ReplicaId from, Bytes body) {
        Authenticator.Encoded payload = new Authenticator.Encoded(body, Digests.sha256(body));
        return new Authenticator(keyring, real.shard())
                .seal(from, new ActorAddress(to, real.shard(), real.to()), payload)
                .map(sealed ->
                        new Envelope(
                                real.kind(),
                                real.shard(),
                                real.to(),
                                from,
                                real.epoch(),
                                real.trace(),
                                real.remainingMillis(),
                                PbftCodec.INSTANCE.encode(sealed)))
                .orElse(real);
    }

    private static Bytes bodyOf(Envelope envelope) {
        return PbftCodec.INSTANCE.decode(envelope.body()).body();
    }

    /// Empty if an earlier fault has made nonsense of it.
    private static Optional<Payload> payloadOf(Envelope envelope) {
        try {
            return Optional.of(PayloadCodec.INSTANCE.decode(bodyOf(envelope)));
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }

    private Bytes flip(Bytes real) {
        if (real.isEmpty()) return real;
        byte[] bytes = real.toArray();
        bytes[random.below(bytes.length)] ^= 1;
        return Bytes.wrap(bytes);
    }
}
