package io.capstan.recording.scenario;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/// One request on a key, parsed from a command.
///
/// - `expected`: the value that a `cas` replaces, if any.
/// - `value`: what it writes, if anything.
/// - `session`: empty for the client of the node itself.
/// - `showsReplicas`: whether the output names the nodes that answered.
public record ScenarioRequest(
        String verb,
        String key,
        Optional<String> expected,
        Optional<String> value,
        String session,
        String node,
        Duration timeout,
        Operation operation,
        Consistency level,
        ReplicaCount replies,
        boolean showsReplicas) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /// Parses the arguments after the verb `put`, `delete`, `cas` or `get`.
    public static ScenarioRequest of(String verb, CommandArguments words) {
        boolean namesWitnesses = words.takeFlag("who");
        String at = words.takeOption("at").orElse("");
        Duration patience =
                words.takeOption("for").map(CommandArguments::duration).orElse(DEFAULT_TIMEOUT);
        String session = words.takeOption("as").orElse("");
        ReplicaCount replies =
                words.takeOption("from")
                        .map(ScenarioRequest::replies)
                        .orElse(ReplicaCount.AS_TABLE);
        String key = words.next("a key");
        Optional<String> expected =
                verb.equals("cas") ? Optional.of(words.next("what is expected")) : Optional.empty();
        Optional<String> value =
                verb.equals("put") || verb.equals("cas")
                        ? Optional.of(words.next("a value"))
                        : Optional.empty();
        return new ScenarioRequest(
                verb,
                key,
                expected.filter(word -> !word.equals("-")),
                value,
                session,
                at,
                patience,
                operationOf(verb, Bytes.utf8(key), expected, value.map(Bytes::utf8)),
                words.isEmpty()
                        ? Consistency.LINEARIZABLE
                        : CommandArguments.level(words.next("a level")),
                replies,
                namesWitnesses);
    }

    private static ReplicaCount replies(String word) {
        return ReplicaCount.parse(word)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "'from "
                                        + word
                                        + "' is not valid; use one, local_majority, majority, all or a number"));
    }

    private static Operation operationOf(
            String verb, Bytes key, Optional<String> expected, Optional<Bytes> value) {
        return switch (verb) {
            case "put" -> Requests.put(key, value.orElseThrow());
            case "delete" -> Requests.delete(key);
            case "cas" ->
                    Requests.compareAndSet(
                            key, expected.flatMap(ScenarioRequest::expected), value.orElseThrow());
            default -> Requests.get(key);
        };
    }

    private static Optional<Bytes> expected(String value) {
        return value.equals("-") ? Optional.empty() : Optional.of(Bytes.utf8(value));
    }

    /// Who sends it, in a history.
    public String process() {
        return session.isEmpty() ? "client" + node : session;
    }

    /// The result, with the nodes that answered if the command asked for them.
    public String format(NodeOutcome outcome) {
        if (!showsReplicas || !(outcome instanceof Outcome.Done done))
            return formatOutcome(outcome);
        return formatOutcome(outcome)
                + " from "
                + done.evidence().answered().stream()
                        .map(NodeId::toString)
                        .sorted()
                        .collect(Collectors.joining(" "));
    }

    /// The result in the words of a transcript.
    public static String formatOutcome(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done done ->
                    switch (done.result()) {
                        case Result.Written _, Result.WrittenByRetry _ -> "ok";
                        case Result.NewestTimestamp _ -> "not written yet";
                        case TransactionResult other ->
                                throw Invariant.violation("%s answers a plain request", other);
                        case Result.ConditionFailed(var key, var actual) ->
                                "mismatch: " + (actual.isEmpty() ? "-" : actual.getFirst().value());
                        case Result.Rows(var rows, var more, var passed) ->
                                rows.isEmpty() ? "-" : rows.getFirst().value().toString();
                        case Result.RowsDigest(long rows, var hash, var more) ->
                                rows + " rows, digest " + hash.hex();
                        case Result.ProgramOutput _,
                                Result.OutputLost _,
                                Result.AdminCompleted _,
                                FeedPage _ ->
                                "done";
                    };
            case Refusal refused -> "refused " + refused.code();
            case Outcome.Redirected to -> "redirected to " + to.leader();
            case Outcome.Unknown _ -> "unknown";
        };
    }
}
