package io.capstan.checker.streaming;

import io.capstan.checker.RandomRegisterHistory;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.Value;
import java.util.List;

/// Measures the streaming checker's time per operation: `StreamingCheckerBenchmark OPERATIONS
/// PROCESSES VALUES CAS-PERCENT CRASH-PERCENT`.
public final class StreamingCheckerBenchmark {
    private StreamingCheckerBenchmark() {}

    public static void main(String[] args) {
        int operations = Integer.parseInt(args[0]);
        var shape =
                new RandomRegisterHistory.Parameters(
                        operations,
                        Integer.parseInt(args[1]),
                        Integer.parseInt(args[2]),
                        Integer.parseInt(args[3]),
                        Integer.parseInt(args[4]));
        for (int round = 0; round < 4; round++) {
            List<HistoryEvent> events = RandomRegisterHistory.events(round, shape);
            StreamingLinearizabilityChecker kv = new StreamingLinearizabilityChecker(Value.of(0));
            long start = System.nanoTime();
            int violations = 0;
            for (HistoryEvent event : events) {
                violations +=
                        StreamingEventFeed.event(kv, Value.of("x"), event).isPresent() ? 1 : 0;
            }
            long nanos = (System.nanoTime() - start) / operations;
            System.out.println(
                    nanos
                            + " ns an operation, violations "
                            + violations
                            + ", given up "
                            + kv.givenUp());
        }
    }
}
