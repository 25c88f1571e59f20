package io.capstan.client.net;

import io.capstan.client.ClientRequest;
import io.capstan.client.FinishedRequest;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What is known about an answer besides its value. Nothing in it is guessed.
///
/// - `asked`, `held`: the requested level, and the one that the answer guarantees; they differ if a
///   fallback was used. A command has none: it is always ordered by its shard's quorum.
/// - `shardByShard`: the request may have read several shards, like a scan; its level then holds in
///   each of them and not for all together.
/// - `shard`, `position`: the state that answered: the command's position in the log, or how far
///   the replica that was read had applied the log. For a scan, those of its last shard.
/// - `stamp`: the command's time, or the newest version among the rows; empty if there are no rows.
/// - `answered`: for a read, the nodes whose replicas answered it; for a command, those that held
///   it durably when it was acknowledged. `spares`: the nodes that held it in place of an
///   unavailable replica; no read asks them. `silent`: the nodes that were asked too and did not
///   contribute in time. All by name, if the names could be found.
/// - `staleness`: for a read, the greatest possible age of the answer: it includes everything that
///   was acknowledged longer than this before the replicas were asked. Empty if no bound is proven.
/// - `attempts`: how often the request was sent, at all levels together; `took`: the time from
///   request to answer, as this process measured it.
/// - `contact`: the node that sent the answer, a given contact or a leader that the client has
///   reached directly. It may have come from another one.
public record Receipt(
        Optional<Consistency> asked,
        Optional<Consistency> held,
        boolean shardByShard,
        ShardId shard,
        Position position,
        Optional<HybridTime> stamp,
        List<String> answered,
        List<String> spares,
        List<String> silent,
        Optional<Duration> staleness,
        int attempts,
        Duration took,
        Address contact) {
    private static final double NANOS_A_MILLI = 1e6;

    static Receipt of(
            ClientRequest request,
            FinishedRequest result,
            Outcome.Done done,
            Address contact,
            NodeNames names) {
        boolean command = request.ask() instanceof Command;
        return new Receipt(
                command ? Optional.empty() : Optional.of(request.levels().getFirst()),
                command ? Optional.empty() : Optional.of(result.level()),
                request.ask() instanceof Query.Scan,
                done.shard(),
                done.position().position(),
                Optional.of(done.stamp()).filter(stamp -> stamp.isAfter(HybridTime.ZERO)),
                names.of(done.evidence().answered()),
                names.of(done.evidence().spares()),
                names.of(done.evidence().silent()),
                done.evidence().staleness(),
                result.attempts(),
                Duration.ofNanos(result.elapsedNanos()),
                contact);
    }

    /// Whether the answer has a weaker level than the one requested first.
    public boolean isFallback() {
        return !held.equals(asked);
    }

    /// One line: `level=eventual asked=causal shard=s4 position=10 stamp=1795.0 answered=n2
    /// silent=n1 staleness=40ms attempts=2 took=1.250ms contact=127.0.0.1:7400`.
    @Override
    public String toString() {
        String levels =
                held.map(level -> "level=" + level + " asked=" + asked.orElse(level) + " ")
                                .orElse("")
                        + (shardByShard ? "scope=each-shard " : "");
        return String.format(
                Locale.ROOT,
                "%sshard=%s position=%s stamp=%s %s attempts=%d took=%.3fms contact=%s",
                levels,
                shard,
                position,
                stamp.map(HybridTime::toString).orElse("none"),
                replicas(),
                attempts,
                took.toNanos() / NANOS_A_MILLI,
                contact);
    }

    private String replicas() {
        String who = answered.isEmpty() ? "unknown" : String.join(",", answered);
        return "answered="
                + who
                + (spares.isEmpty() ? "" : " spares=" + String.join(",", spares))
                + (silent.isEmpty() ? "" : " silent=" + String.join(",", silent))
                + (held.isEmpty()
                        ? ""
                        : " staleness=" + staleness.map(Durations::format).orElse("unknown"));
    }
}
