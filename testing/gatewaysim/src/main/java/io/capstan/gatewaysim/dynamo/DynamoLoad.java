package io.capstan.gatewaysim.dynamo;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.dynamo.table.Slots;
import io.capstan.json.Json;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// DynamoDB's clients on one table with indexes, a stream and a time to live. They update, commit
/// and read [ListItems], and write items that expire, while a [StreamFollower] reads along. In half
/// of the runs the global index is added meanwhile. [FinalState] has the laws for the end.
final class DynamoLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final int SHORT_LIVED_ITEMS = 8;
    private static final int MAX_OPEN = 12;

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final int planned;
    private final Slots slots;
    private final boolean addsIndex;
    private final List<TableId> tables = new ArrayList<>();
    private TableId itemTable = TableId.SYSTEM;
    private @Nullable Parts parts;
    private int started;
    private int open;
    private boolean isReady;
    private boolean hasIndex;
    private boolean stopped;

    /// What exists once the nodes run.
    private record Parts(DynamoClients clients, ListItems lists, StreamFollower stream) {}

    DynamoLoad(ExternalWorkload.Run run) {
        this.run = run;
        world = run.world();
        random = new Randomness(run.config().seed()).stream(DynamoPlan.NAME);
        planned = run.config().workload().operations();
        slots = new Slots(1 + random.below(2));
        addsIndex = random.nextBoolean();
    }

    private Parts parts() {
        return Objects.requireNonNull(parts);
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (!GatewayTables.isOwnName(spec.name())) itemTable = id;
        tables.add(id);
        if (tables.size() != run.config().tables().size()) return;
        var clients = new DynamoClients(run, random.stream("clients"));
        parts =
                new Parts(
                        clients,
                        new ListItems(run, clients, random.stream("lists")),
                        new StreamFollower(run, clients));
        createTable();
    }

    private void createTable() {
        DynamoClients clients = parts().clients;
        clients.send(
                "CreateTable",
                ItemRequests.createTable(slots.count(), !addsIndex),
                reply -> {
                    if (reply.isDone() || reply.error().equals("ResourceInUseException"))
                        awaitTable(
                                table -> Reply.text(table, "TableStatus").equals("ACTIVE"),
                                table -> {
                                    parts().stream.start(Reply.text(table, "LatestStreamArn"));
                                    enableExpiry();
                                });
                    else clients.later(this::createTable);
                });
    }

    private void awaitTable(Predicate<Json> condition, Consumer<Json> then) {
        parts().clients
                .sendUntilDone(
                        "DescribeTable",
                        ItemRequests.DESCRIBE,
                        answer -> {
                            Json table = Objects.requireNonNull(answer.get("Table"));
                            if (condition.test(table)) then.accept(table);
                            else parts().clients.later(() -> awaitTable(condition, then));
                        });
    }

    private void enableExpiry() {
        parts().clients
                .changeTable("UpdateTimeToLive", ItemRequests.ENABLE_EXPIRY, () -> isReady = true);
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> open > 0);
        scheduledBurst(world.now(), forNanos);
        if (addsIndex) world.scheduler().at(world.now() + random.below(forNanos), this::addIndex);
        else hasIndex = true;
    }

    private void addIndex() {
        parts().clients
                .changeTable(
                        "UpdateTable",
                        ItemRequests.ADD_INDEX,
                        () ->
                                awaitTable(
                                        table ->
                                                Reply.elements(table, "GlobalSecondaryIndexes")
                                                        .stream()
                                                        .anyMatch(index ->
                                                                Reply.text(index, "IndexStatus")
                                                                        .equals("ACTIVE")),
                                        _ -> {
                                            hasIndex = true;
                                            if (!isOver())
                                                run.marks()
                                                        .accept(
                                                                DynamoPlan.Mark
                                                                        .INDEX_ADDED_UNDER_LOAD);
                                        }));
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (world.now() - startNanos) / forNanos) burst();
        world.scheduler()
                .at(
                        world.now() + random.below(300 * MILLI),
                        () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        int hot = random.below(1_000);
        for (int i = 0; i < 4 && !isOver() && open < MAX_OPEN; i++) {
            boolean overlaps = open++ > 0;
            boolean reads = random.chance(0.25);
            long number = ++started;
            Consumer<Reply> then =
                    reply -> {
                        open--;
                        run.counts().transactionEnded(reads, reply.result(), overlaps);
                    };
            world.scheduler()
                    .at(
                            world.now() + random.below(20 * MILLI),
                            () -> act(hot, number, reads, then));
        }
        if (random.chance(0.1))
            world.scheduler()
                    .at(world.now() + random.below(40 * MILLI), parts().clients.gateways::cutOne);
    }

    private void act(int hot, long number, boolean reads, Consumer<Reply> then) {
        if (reads) parts().lists.read(hot, then);
        else if (random.chance(0.75)) parts().lists.write(hot, number, then);
        else {
            int brief = random.below(SHORT_LIVED_ITEMS);
            String item = ItemRequests.item("brief" + brief, brief);
            long seconds =
                    (SimClock.WALL_AT_ZERO_MILLIS + world.now() / MILLI) / 1_000
                            + random.between(-1, 4);
            String update = ItemRequests.expire(item, seconds);
            if (random.chance(0.2)) parts().clients.send("DeleteItem", "{" + item + "}", then);
            else if (random.chance(0.3))
                parts().clients
                        .send(
                                "TransactWriteItems",
                                "{'TransactItems':[{'Update':" + update + "}]}",
                                then);
            else parts().clients.send("UpdateItem", update, then);
        }
    }

    @Override
    public Optional<HotKey> hotKey(Randomness choice) {
        return Optional.of(new HotKey(itemTable, choice.pick(slots.prefixes())));
    }

    /// A list would show a lost write, however many others follow it.
    @Override
    public void rereadHotKeys() {}

    private boolean isOver() {
        return stopped || started >= planned;
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return isOver() && open == 0 && hasIndex;
    }

    @Override
    public void readAllKeys(Runnable done) {
        Parts all = parts();
        all.lists.readAll(() ->
                new FinalState(run, all.clients, all.stream)
                        .await(() -> {
                            all.stream.stop();
                            done.run();
                        }));
    }
}
