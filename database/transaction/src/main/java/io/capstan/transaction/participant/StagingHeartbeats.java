package io.capstan.transaction.participant;

import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.storage.shard.StagedLookups;
import io.capstan.storage.shard.StagedPart;
import io.capstan.storage.shard.StagedParts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a leader has heard from the clients of its staged parts. Their heartbeats are the renewals
/// of their locks.
///
/// Silence only makes a shard ask the deciding one, which aborts if it has heard nothing either. So
/// no guarantee depends on these times. A new leader begins to count anew.
final class StagingHeartbeats {
    /// Long enough for an election, a stalled disk or a pause of the client.
    private static final long MAX_SILENCE_NANOS = 10_000_000_000L;

    /// Shorter, because readers wait for a sealed part.
    private static final long MAX_SILENCE_WHEN_SEALED_NANOS = 3_000_000_000L;

    private static final class Client {
        long heardNanos;
        boolean hasEnded;
        List<Attempt> waitsFor = List.of();
    }

    private final ParticipantContext context;
    private final LeaseClock clock = new LeaseClock();
    private final Map<Attempt, Client> clients = new LinkedHashMap<>();

    StagingHeartbeats(ParticipantContext context) {
        this.context = context;
    }

    void heard(TransactionQuery.RenewLocks renewal) {
        staged().of(renewal.attempt())
                .map(this::clientOf)
                .ifPresent(client -> {
                    client.heardNanos = nowNanos();
                    client.waitsFor =
                            renewal.waitsFor().stream()
                                    .limit(TransactionLimits.MAX_BLOCKERS - 1)
                                    .toList();
                });
    }

    /// The client has released the attempt's locks.
    void ended(Attempt attempt) {
        staged().of(attempt).map(this::clientOf).ifPresent(client -> client.hasEnded = true);
    }

    /// The rolled-back attempt that would make this step fail, because its part is not removed yet.
    Optional<Attempt> endedWriterOfReads(TransactionCommand step) {
        if (clients.isEmpty() || clients.values().stream().noneMatch(client -> client.hasEnded))
            return Optional.empty();
        return Participant.attemptOf(step)
                .flatMap(attempt -> staged().lookups().writerOfReads(step, attempt))
                .map(StagedLookups.Reserved::by)
                .filter(writer -> !isAlive(writer));
    }

    /// Whether the attempt has a staged part whose client is still at work.
    boolean isAlive(Attempt attempt) {
        StagedPart part = staged().of(attempt).orElse(null);
        if (part == null || part.isCommitted()) return false;
        Client client = clientOf(part);
        return !client.hasEnded
                && nowNanos() - client.heardNanos
                        < (part.isSealed() ? MAX_SILENCE_WHEN_SEALED_NANOS : MAX_SILENCE_NANOS);
    }

    /// The attempt, and then those that it waits for.
    List<Attempt> blockers(Attempt attempt) {
        List<Attempt> blockers = new ArrayList<>(List.of(attempt));
        Client client = clients.get(attempt);
        if (client != null) blockers.addAll(client.waitsFor);
        return blockers;
    }

    void forgetAll() {
        clients.clear();
    }

    void tick() {
        if (!clients.isEmpty())
            clients.keySet().removeIf(attempt -> staged().of(attempt).isEmpty());
    }

    private Client clientOf(StagedPart part) {
        return clients.computeIfAbsent(
                part.attempt(),
                _ -> {
                    Client client = new Client();
                    client.heardNanos = nowNanos();
                    return client;
                });
    }

    private long nowNanos() {
        return clock.nanosAt(context.now().monotonicNanos());
    }

    private StagedParts staged() {
        return context.store().transactions().staged();
    }
}
