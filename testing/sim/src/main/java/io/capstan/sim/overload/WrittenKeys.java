package io.capstan.sim.overload;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The outcomes of puts that each have a key of their own, and whether the table agrees with them.
final class WrittenKeys {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final SortedSet<Bytes> acknowledged = new TreeSet<>();
    private final SortedMap<Bytes, Refusal> refused = new TreeMap<>();

    void add(Bytes key, NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done) acknowledged.add(key);
        if (outcome instanceof Refusal refusal) refused.put(key, refusal);
    }

    /// Scans the table from `after` on. No put may be running.
    void check(
            LoadedCluster cluster,
            TableId table,
            Bytes after,
            ViolationCollector violations,
            Runnable then) {
        var scan = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after);
        cluster.administrator()
                .submit(
                        LoadedCluster.request(table, scan, TIMEOUT),
                        outcome -> {
                            if (!(outcome instanceof Outcome.Done done)) {
                                check(cluster, table, after, violations, then);
                                return;
                            }
                            Result.Rows page = (Result.Rows) done.result();
                            for (Row row : page.rows()) found(row.key(), violations);
                            if (page.continuation().isEmpty()) end(violations, then);
                            else check(cluster, table, page.continuation(), violations, then);
                        });
    }

    private void found(Bytes key, ViolationCollector violations) {
        acknowledged.remove(key);
        if (refused.containsKey(key))
            violations.report(
                    ViolationCollector.LINEARIZABILITY,
                    "the put of " + key + " took effect after " + refused.get(key));
    }

    private void end(ViolationCollector violations, Runnable then) {
        if (!acknowledged.isEmpty())
            violations.report(
                    ViolationCollector.LOST_WRITE,
                    "the acknowledged put of " + acknowledged.first() + " is missing");
        then.run();
    }
}
