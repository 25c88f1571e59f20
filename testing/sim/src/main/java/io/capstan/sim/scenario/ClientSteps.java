package io.capstan.sim.scenario;

import io.capstan.client.ClientRequest;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.trace.TraceContext;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.OperationLog;
import io.capstan.recording.scenario.ScenarioLoad;
import io.capstan.recording.scenario.ScenarioRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The client commands of a scenario: sends requests, with or without waiting, and formats their
/// results.
final class ClientSteps {
    /// How long past its deadline a request is awaited; the client gives it a result long before.
    private static final long GRACE_NANOS = 60_000_000_000L;

    private final ScenarioWorld world;
    private final ShardView shard;
    private final ScenarioLoad load;
    private final OperationLog operationLog = new OperationLog();
    private final Map<String, Optional<NodeOutcome>> background = new TreeMap<>();

    ClientSteps(ScenarioWorld world, ShardView shard) {
        this.world = world;
        this.shard = shard;
        load = new ScenarioLoad(world.world().nodes().size(), this::submit);
    }

    void load(CommandArguments words) {
        load.run(words, world::pass);
    }

    String request(String verb, CommandArguments words) {
        ScenarioRequest request = ScenarioRequest.of(verb, words);
        List<NodeOutcome> answer = new ArrayList<>();
        submit(request.process(), request, answer::add);
        world.world().runUntil(() -> !answer.isEmpty(), request.timeout().toNanos() + GRACE_NANOS);
        return answer.isEmpty() ? "no answer" : request.format(answer.getFirst());
    }

    void startInBackground(CommandArguments words) {
        String name = words.next("a name");
        ScenarioRequest request = ScenarioRequest.of(words.next("a verb"), words);
        background.put(name, Optional.empty());
        submit(request.process(), request, outcome -> background.put(name, Optional.of(outcome)));
    }

    private void submit(String who, ScenarioRequest request, Consumer<NodeOutcome> then) {
        operationLog.invoked(who, request, world.world().now());
        ClientRequest errand =
                new ClientRequest(
                        shard.table(),
                        ShardId.NONE,
                        List.of(request.level()),
                        request.replies(),
                        request.operation(),
                        TraceContext.NONE,
                        request.timeout());
        world.client(request)
                .submit(
                        errand,
                        outcome -> {
                            operationLog.completed(who, request, outcome, world.world().now());
                            then.accept(outcome);
                        });
    }

    /// Sends this many requests, each after a write of the same session, and returns the median
    /// latency.
    String medianLatency(CommandArguments words) {
        int times = Integer.parseInt(words.next("how many times"));
        String verb = words.next("a verb");
        List<String> line = words.rest();
        List<Long> took = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            ScenarioRequest request =
                    ScenarioRequest.of(verb, new CommandArguments(String.join(" ", line)));
            request(
                    "put",
                    new CommandArguments(
                            request.key()
                                    + " "
                                    + i
                                    + " as "
                                    + request.session()
                                    + " at "
                                    + request.node()));
            long begins = world.world().now();
            String answer = request(verb, new CommandArguments(String.join(" ", line)));
            if (answer.startsWith("refused")) return answer;
            took.add(world.world().now() - begins);
        }
        took.sort(null);
        return String.format(Locale.ROOT, "%.1f ms", took.get(times / 2) / 1e6);
    }

    List<String> checkLevel(CommandArguments words) {
        return operationLog.checkLevel(CommandArguments.level(words.next("a level")));
    }

    String await(String name) {
        if (!background.containsKey(name))
            throw new IllegalArgumentException("no request was begun as " + name);
        world.world().runUntil(() -> outcome(name).isPresent(), GRACE_NANOS);
        return outcome(name).map(ScenarioRequest::formatOutcome).orElse("still waiting");
    }

    private Optional<NodeOutcome> outcome(String name) {
        return background.getOrDefault(name, Optional.empty());
    }

    NodeOutcome await(
            String at,
            TableId table,
            ShardId shard,
            Consistency level,
            Operation operation,
            Duration patience) {
        List<NodeOutcome> answer = new ArrayList<>();
        world.clientAt(at).submit(table, shard, level, operation, patience, answer::add);
        world.world().runUntil(() -> !answer.isEmpty(), patience.toNanos() + GRACE_NANOS);
        return answer.isEmpty() ? new Outcome.Unknown("no answer") : answer.getFirst();
    }
}
