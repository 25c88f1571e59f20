package io.capstan.verify.report;

import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.judge.ExpectedGuarantees;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.RunRecord;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.FaultInterval;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Generates runs for tests: each operation follows the previous one, so that the history is
/// linearizable; a few writes have an unknown outcome.
final class SampleRuns {
    static final RunSettings SETTINGS =
            new RunSettings(
                    3,
                    TablePolicy.DEFAULT,
                    List.of(FaultKind.KILL, FaultKind.PARTITION),
                    Optional.empty(),
                    Duration.ofSeconds(60),
                    7,
                    8,
                    Duration.ofSeconds(30),
                    Optional.empty());

    private static final long MILLI = 1_000_000;

    private final RunHistory chronicle = new RunHistory();
    private final Map<String, String> state = new TreeMap<>();
    private final Randomness random = new Randomness(11);
    private final String prefix;
    private final long[] process = new long[9];
    private long now;
    private ClientOperation latest =
            operation(1, 0L, ClientOperation.Kind.GET, "", Optional.empty());

    private SampleRuns(String prefix) {
        this.prefix = prefix;
        for (int client = 1; client < process.length; client++)
            process[client] = chronicle.newProcess();
    }

    /// A linearizable run with this many operations; all keys and values begin with `prefix`.
    static RunRecord valid(int operations, String prefix) {
        SampleRuns run = new SampleRuns(prefix);
        run.work(operations);
        return run.account();
    }

    /// Like [#valid], but one read returns a stale value.
    static RunRecord stale(int operations) {
        SampleRuns run = new SampleRuns("");
        run.work(operations / 2);
        run.write(1, "k9", "old");
        run.write(2, "k9", "new");
        run.read(3, "k9", "new");
        run.read(4, "k9", "old");
        run.work(operations / 2);
        return run.account();
    }

    private RunRecord account() {
        RunVerdict finding = claim().check(chronicle, CheckLimits.standard());
        List<FaultInterval> bands =
                List.of(
                        band(FaultKind.KILL, "kill -9 n1 (leader)", List.of(1), 6_000, 9_000),
                        band(FaultKind.PARTITION, prefix + "halves", List.of(2), 12_000, 20_000),
                        band(FaultKind.PAUSE, "pause n3", List.of(3), 25_000, 29_000));
        return new RunRecord(chronicle, bands, now, now + 40 * MILLI, finding, List.of());
    }

    private static ExpectedGuarantees claim() {
        return switch (ExpectedGuarantees.of(ProtocolRegistry.BUILT_IN, TablePolicy.DEFAULT, "")) {
            case ParseResult.Value<ExpectedGuarantees>(ExpectedGuarantees claim) -> claim;
            case ParseResult.Invalid<ExpectedGuarantees>(String message) ->
                    throw new AssertionError(message);
        };
    }

    private static FaultInterval band(
            FaultKind kind, String words, List<Integer> nodes, long from, long until) {
        return new FaultInterval(
                kind, words, nodes, from * MILLI, until * MILLI, "3 operations under way");
    }

    private void work(int operations) {
        long step = 30_000 * MILLI / Math.max(1, operations);
        for (int i = 0; i < operations; i++) {
            int client = 1 + random.below(8);
            String key = prefix + "k" + random.below(40);
            if (random.nextBoolean()) read(client, key, state.getOrDefault(key, ""));
            else if (random.chance(0.02)) lose(client, key);
            else write(client, key, prefix + client + "." + i);
            now += step;
        }
    }

    private void write(int client, String key, String value) {
        state.put(key, value);
        end(
                begin(client, ClientOperation.Kind.PUT, key, Optional.of(value)),
                ClientOperation.Result.OK,
                "");
    }

    private void read(int client, String key, String found) {
        int number = begin(client, ClientOperation.Kind.GET, key, Optional.empty());
        now += 200_000 + random.below(3 * MILLI);
        Optional<String> value = found.isEmpty() ? Optional.empty() : Optional.of(found);
        latest.complete(ClientOperation.Result.OK, value, HybridTime.ZERO, now);
        chronicle.end(number, "", 1);
    }

    private void lose(int client, String key) {
        int number = begin(client, ClientOperation.Kind.PUT, key, Optional.of("lost" + now));
        end(number, ClientOperation.Result.UNKNOWN, "no answer within the deadline" + prefix);
        process[client] = chronicle.newProcess();
    }

    private int begin(int client, ClientOperation.Kind kind, String key, Optional<String> value) {
        latest = operation(client, process[client], kind, key, value);
        return chronicle.begin(latest);
    }

    private ClientOperation operation(
            int client, long by, ClientOperation.Kind kind, String key, Optional<String> value) {
        return new ClientOperation(
                client,
                by,
                kind,
                RunHistory.TABLE,
                key,
                Optional.empty(),
                value,
                Consistency.LINEARIZABLE,
                now);
    }

    private void end(int number, ClientOperation.Result result, String reason) {
        now += 300_000 + random.below(5 * MILLI);
        latest.complete(result, Optional.empty(), HybridTime.ZERO, now);
        chronicle.end(number, reason, 2);
    }

    static RunMetadata facts(String command) {
        return new RunMetadata(
                SETTINGS,
                command,
                "capstan test",
                "2026-01-01T00:00:00Z",
                "kv",
                "linearizable",
                "verify: raft N=3",
                "");
    }
}
