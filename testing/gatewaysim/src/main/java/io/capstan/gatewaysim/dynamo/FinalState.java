package io.capstan.gatewaysim.dynamo;

import io.capstan.json.Json;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Waits, after all faults, until every short-lived item has expired, and both indexes and the
/// stream agree with the table.
final class FinalState {
    /// Expiry, the delivery to indexes and their filling each take a few seconds at most.
    private static final long PATIENCE_NANOS = 25_000_000_000L;

    private final ExternalWorkload.Run run;
    private final DynamoClients clients;
    private final StreamFollower stream;
    private final long untilNanos;

    FinalState(ExternalWorkload.Run run, DynamoClients clients, StreamFollower stream) {
        this.run = run;
        this.clients = clients;
        this.stream = stream;
        untilNanos = run.world().now() + PATIENCE_NANOS;
    }

    void await(Runnable done) {
        scan(
                "",
                table ->
                        scan(
                                ItemRequests.LOCAL_INDEX,
                                local ->
                                        scan(
                                                ItemRequests.GLOBAL_INDEX,
                                                global -> {
                                                    List<Json> streamed =
                                                            List.copyOf(stream.items.values());
                                                    if (table.stream()
                                                            .anyMatch(item ->
                                                                    Reply.at(item, "t") != null))
                                                        retry(
                                                                ViolationCollector.LIVENESS,
                                                                "items did not expire: "
                                                                        + print(table),
                                                                done);
                                                    else if (!local.equals(table)
                                                            || !global.equals(table))
                                                        retry(
                                                                ViolationCollector.INDEX,
                                                                "the table has "
                                                                        + print(table)
                                                                        + ", its local index "
                                                                        + print(local)
                                                                        + ", and its global index "
                                                                        + print(global),
                                                                done);
                                                    else if (!streamed.equals(table))
                                                        retry(
                                                                ViolationCollector.FEED,
                                                                "the table has "
                                                                        + print(table)
                                                                        + ", but its stream leads to "
                                                                        + print(streamed),
                                                                done);
                                                    else done.run();
                                                })));
    }

    private void retry(String law, String difference, Runnable done) {
        if (run.world().now() > untilNanos) run.violations().report(law, difference);
        else clients.later(() -> await(done));
    }

    private static String print(List<Json> items) {
        return Reply.print(Json.of(items));
    }

    /// Gives the items in the order of their names.
    private void scan(String index, Consumer<List<Json>> then) {
        scan(index, null, new ArrayList<>(), then);
    }

    private void scan(
            String index, @Nullable Json start, List<Json> items, Consumer<List<Json>> then) {
        clients.sendUntilDone(
                "Scan",
                ItemRequests.scan(index, start),
                page -> {
                    items.addAll(Reply.elements(page, "Items"));
                    Json last = page.get("LastEvaluatedKey");
                    if (last != null) scan(index, last, items, then);
                    else
                        then.accept(
                                items.stream()
                                        .sorted(Comparator.comparing(ItemRequests::nameOf))
                                        .toList());
                });
    }
}
