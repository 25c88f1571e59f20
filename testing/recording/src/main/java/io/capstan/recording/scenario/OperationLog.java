package io.capstan.recording.scenario;

import io.capstan.checker.causal.CausalChecker;
import io.capstan.checker.causal.CausalModel;
import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryBuilder;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.LinearizabilityChecker;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.session.SessionChecker;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.staleness.StalenessBound;
import io.capstan.checker.staleness.StalenessChecker;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The operations of a scenario's clients, which can be checked against any level, whichever level
/// they used.
public final class OperationLog {
    private final List<LogEvent> events = new ArrayList<>();

    /// One event; `version` is zero if it has none.
    private record LogEvent(
            String process,
            EventType type,
            ScenarioRequest request,
            Optional<String> value,
            HybridTime version,
            long nanos) {

        @Nullable Value valueInHistory() {
            Optional<Value> its = value.map(Value.Symbol::new);
            return request.verb().equals("cas")
                    ? Value.vector(
                            request.expected().<Value>map(Value.Symbol::new).orElseGet(Value::nil),
                            its.orElseThrow())
                    : its.orElse(null);
        }
    }

    public void invoked(String who, ScenarioRequest request, long nanos) {
        events.add(
                new LogEvent(
                        who, EventType.INVOKE, request, request.value(), HybridTime.ZERO, nanos));
    }

    public void completed(String who, ScenarioRequest request, NodeOutcome outcome, long nanos) {
        Optional<String> found = request.value();
        HybridTime version = HybridTime.ZERO;
        EventType type = EventType.FAIL;
        if (outcome instanceof Outcome.Done done
                && !(done.result() instanceof Result.ConditionFailed)) {
            type = EventType.OK;
            version = done.stamp();
            if (done.result() instanceof Result.Rows rows)
                found = rows.rows().stream().findFirst().map(row -> row.value().utf8());
        } else if (outcome instanceof Outcome.Unknown && !request.verb().equals("get")) {
            type = EventType.INFO;
        }
        events.add(new LogEvent(who, type, request, found, version, nanos));
    }

    /// Checks whether all operations so far satisfy the level. Returns `holds` or an explanation.
    public List<String> checkLevel(Consistency level) {
        CheckReport report =
                switch (level) {
                    case Consistency.Linearizable _ ->
                            CheckReport.ofLinearizability(
                                    LinearizabilityChecker.check(
                                            history(HistoryWorkload.KV), limits()));
                    case Consistency.Causal _ ->
                            CausalChecker.check(
                                    history(HistoryWorkload.CAUSAL), CausalModel.CC, limits());
                    case Consistency.Bounded(var staleness) ->
                            StalenessChecker.check(
                                    history(HistoryWorkload.BOUNDED),
                                    new StalenessBound(staleness.toNanos(), 0),
                                    limits());
                    case Consistency.ReadYourWrites _ ->
                            checkSessions(SessionGuarantee.READ_YOUR_WRITES);
                    case Consistency.MonotonicReads _ ->
                            checkSessions(SessionGuarantee.MONOTONIC_READS);
                    case Consistency.Eventual _ -> checkSessions();
                };
        return switch (report.verdict()) {
            case Verdict.Valid _ -> List.of("holds");
            case Verdict.Violated(var why) -> explanation(why.sentences());
            case Verdict.Unknown(String reason) -> List.of("unknown: " + reason);
        };
    }

    private static CheckLimits limits() {
        return CheckLimits.standard();
    }

    private CheckReport checkSessions(SessionGuarantee... guarantees) {
        EnumSet<SessionGuarantee> held = EnumSet.noneOf(SessionGuarantee.class);
        held.addAll(List.of(guarantees));
        return SessionChecker.check(history(HistoryWorkload.SESSIONS), held, limits());
    }

    /// The explanation without the list of operations, which the transcript already shows.
    private static List<String> explanation(List<String> sentences) {
        List<String> story = new ArrayList<>();
        for (String sentence : sentences) {
            if (sentence.contains(" alone prove")) break;
            String plain =
                    sentence.replaceAll(" \\(events? [^)]*\\)", "")
                            .replaceAll("[Pp]rocess (?=[A-Z])", "")
                            .replaceAll("(\\d\\.\\d)\\d+s", "$1s");
            story.add(story.isEmpty() ? "violated: " + plain : plain);
        }
        return story;
    }

    private History history(HistoryWorkload workload) {
        HistoryBuilder history = new HistoryBuilder(workload, Value.nil());
        Map<String, TreeSet<HybridTime>> versions = new TreeMap<>();
        for (LogEvent line : events)
            if (!line.version.equals(HybridTime.ZERO))
                versions.computeIfAbsent(line.request.key(), k -> new TreeSet<>())
                        .add(line.version);
        try {
            for (int i = 0; i < events.size(); i++) {
                LogEvent line = events.get(i);
                history.add(
                        event(i, line, versions.getOrDefault(line.request.key(), new TreeSet<>())));
            }
            history.finish();
        } catch (MalformedHistoryException e) {
            throw new IllegalArgumentException(
                    "this history cannot be checked: " + e.getMessage(), e);
        }
        return history.build();
    }

    /// A version is represented by its rank: the first of a key, the second, and so on.
    private static HistoryEvent event(
            int number, LogEvent line, NavigableSet<HybridTime> versions) {
        boolean versioned = versions.contains(line.version);
        return new HistoryEvent(
                SourceLocation.withoutSource(number),
                HistoryEvent.NO_INDEX,
                new Value.Symbol(line.process),
                line.type,
                line.request.verb(),
                new Value.Symbol(line.request.key()),
                line.valueInHistory(),
                new EventMetadata(
                        versioned ? Value.of(versions.headSet(line.version, true).size()) : null,
                        Value.of(line.nanos),
                        false,
                        null));
    }
}
