package io.capstan.sim.copy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Reads all values of a table, with as many retries as needed.
record WholeTable(
        ExternalWorkload.Run run,
        SimClient client,
        TableEntry table,
        SortedMap<Bytes, SortedSet<Bytes>> values) {

    static void read(
            ExternalWorkload.Run run,
            SimClient client,
            TableEntry table,
            Consumer<SortedMap<Bytes, SortedSet<Bytes>>> then) {
        new WholeTable(run, client, table, new TreeMap<>()).readAfter(Bytes.EMPTY, then);
    }

    private void readAfter(Bytes after, Consumer<SortedMap<Bytes, SortedSet<Bytes>>> then) {
        Consistency level =
                table.policy().has(Trait.ONE_ORDER)
                        ? Consistency.LINEARIZABLE
                        : Consistency.EVENTUAL;
        Query page = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after);
        client.submit(
                table.id(),
                ShardId.NONE,
                level,
                page,
                Duration.ofSeconds(5),
                outcome -> {
                    if (!(outcome instanceof Outcome.Done done
                            && done.result() instanceof Result.Rows found)) {
                        run.world()
                                .scheduler()
                                .at(run.world().now() + 500_000_000, () -> readAfter(after, then));
                        return;
                    }
                    for (Row row : found.rows())
                        values.computeIfAbsent(row.key(), _ -> new TreeSet<>()).add(row.value());
                    if (found.continuation().isEmpty()) then.accept(values);
                    else readAfter(found.continuation(), then);
                });
    }
}
