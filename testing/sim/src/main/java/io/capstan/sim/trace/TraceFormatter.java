package io.capstan.sim.trace;

import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import java.util.Locale;
import java.util.function.Consumer;

/// Writes the events of a run as aligned lines: virtual time, node, shard, role, term, commit index
/// and description.
public final class TraceFormatter {
    private static final int MAX_TEXT_LENGTH = 400;

    private final Consumer<String> sink;

    public TraceFormatter(Consumer<String> sink) {
        this.sink = sink;
    }

    /// Writes the headings of the columns.
    public void header() {
        sink.accept(
                String.format(
                        Locale.ROOT,
                        "%12s  %-6s %-5s %-6s %5s %7s  %s",
                        "time",
                        "node",
                        "shard",
                        "role",
                        "term",
                        "commit",
                        "what"));
    }

    public void worldEvent(long nanos, String who, String what) {
        sink.accept(
                String.format(
                        Locale.ROOT,
                        "%12.6f  %-6s %-5s %-6s %5s %7s  %s",
                        nanos / 1e9,
                        who,
                        "",
                        "",
                        "",
                        "",
                        truncate(what)));
    }

    public void actorEvent(long nanos, ActorAddress address, Actor<?> actor, String what) {
        ActorStatus status = actor.status();
        sink.accept(
                String.format(
                        Locale.ROOT,
                        "%12.6f  %-6s %-5s %-6s %5d %7d  %s",
                        nanos / 1e9,
                        address.node(),
                        address.shard().isNone() ? "" : address.shard(),
                        status.label(),
                        status.term(),
                        status.commit(),
                        truncate(what)));
    }

    /// Describes an input.
    public static String describe(ActorInput<?> input) {
        return switch (input) {
            case ActorInput.MessageReceived<?>(var from, var message) ->
                    "from " + from.node() + ": " + message;
            case ActorInput.RequestReceived<?>(var request) ->
                    "request "
                            + request.id()
                            + " "
                            + request.operation().getClass().getSimpleName();
            case ActorInput.CallAnswered<?>(var id, var outcome) ->
                    "answered " + id + " " + outcome;
            case ActorInput.TimerFired<?>(var timer) -> "timer " + timer;
            case ActorInput.RecordsDurable<?>(long ticket) -> "durable up to ticket " + ticket;
            case ActorInput.EntriesApplied<?>(var upTo, var _) -> "applied up to " + upTo;
            case ActorInput.FetchCompleted<?>(long ticket, var answer) ->
                    "fetched " + ticket + " " + answer.getClass().getSimpleName();
            case ActorInput.PeerLivenessChanged<?>(var node, var liveness) ->
                    node + " is " + liveness;
            case ActorInput.PolicyChanged<?>(var change) ->
                    "policy change " + change.number() + " " + change.stage();
            case ActorInput.EpochChanged<?> _ -> "epoch row";
            case ActorInput.DescriptorChanged<?>(var descriptor) -> "descriptor " + descriptor;
            case ActorInput.PressureChanged<?>(var pressure) ->
                    pressure.resource() + " is " + pressure.level();
        };
    }

    private static String truncate(String what) {
        return what.length() <= MAX_TEXT_LENGTH ? what : what.substring(0, MAX_TEXT_LENGTH) + "…";
    }
}
