package io.capstan.gatewaysim.cql;

import io.capstan.client.RequestFailure;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.cql.store.Level;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Bursts of CQL statements; in each, a few clients run the same [Program].
final class CqlLoad implements ClientLoad {
    private static final int MAX_OPEN = 16;
    private static final int PER_BURST = 4;

    /// How long the last reads may wait for batches to be replayed and replicas to agree.
    private static final Duration SETTLING = Duration.ofSeconds(40);

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final Randomness random;
    private final int planned;
    private final List<Program> programs = new ArrayList<>();
    private @Nullable CqlRun run;
    private int started;
    private int open;
    private boolean isReady;
    private boolean stopped;

    CqlLoad(ExternalWorkload.Run simulation) {
        this.simulation = simulation;
        world = simulation.world();
        random = new Randomness(simulation.config().seed()).stream(CqlPlan.NAME);
        planned = simulation.config().workload().operations();
    }

    private CqlRun run() {
        return Objects.requireNonNull(run);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        if (run != null) return;
        CqlRun made = new CqlRun(simulation, random);
        run = made;
        programs.addAll(
                List.of(
                        new PlainWrites(made),
                        new ConditionalWrites(made),
                        new Counters(made),
                        new LoggedBatches(made)));
        List<String> schema = new ArrayList<>();
        schema.add(
                "CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': "
                        + table.policy().replicas()
                        + "}");
        programs.forEach(program -> schema.addAll(program.schema()));
        create(schema);
    }

    private void create(List<String> statements) {
        if (statements.isEmpty()) awaitSchema();
        else
            run().execute(
                            Level.ONE,
                            statements.getFirst(),
                            answer -> {
                                if (answer instanceof Answer.Rows)
                                    create(statements.subList(1, statements.size()));
                                else run().later(() -> create(statements));
                            });
    }

    /// Every node must know the built index, and the last table.
    private void awaitSchema() {
        run().executeOnAll(
                        Level.ONE,
                        "SELECT p FROM k.cells WHERE a = 0",
                        indexed ->
                                run().executeOnAll(
                                                Level.ONE,
                                                "SELECT p FROM k.parts",
                                                answers -> {
                                                    if (answers.size() == world.nodes().size()
                                                            && indexed.stream()
                                                                    .allMatch(
                                                                            Answer.Rows.class
                                                                                    ::isInstance)
                                                            && answers.stream()
                                                                    .allMatch(
                                                                            Answer.Rows.class
                                                                                    ::isInstance)
                                                            && hasVersionAge()) {
                                                        run().schemaCreated();
                                                        isReady = true;
                                                    } else {
                                                        run().later(this::awaitSchema);
                                                    }
                                                }));
    }

    /// Asks for the short `version_age` if the run has one, until the table of [PlainWrites] has
    /// it.
    private boolean hasVersionAge() {
        GatewayNode node = run().gateways.node(1);
        List<TableEntry> tables =
                node.view().tables("cql.k.cells.").stream()
                        .filter(table ->
                                run().purgesSoon()
                                        && !table.policy()
                                                .versionAge()
                                                .equals(CqlRun.SHORT_VERSION_AGE))
                        .toList();
        for (TableEntry table : tables) {
            TablePolicy shorter =
                    AlterRules.apply(
                                    table.policy(),
                                    Collections.singletonMap(
                                            "version_age",
                                            Durations.format(CqlRun.SHORT_VERSION_AGE)))
                            .orElseThrow();
            node.loop()
                    .execute(() ->
                            RequestFailure.outcomeOf(
                                            node.cluster()
                                                    .administer(
                                                            new AdminOperation.AlterTable(
                                                                    table.name(),
                                                                    table.policy(),
                                                                    shorter)))
                                    .whenDone(_ -> {}));
        }
        return tables.isEmpty();
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> open > 0);
        scheduledBurst(world.now(), forNanos);
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (world.now() - startNanos) / forNanos) burst();
        run().after(
                        Duration.ofMillis(random.below(200)),
                        () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        Program program = programs.get(random.pick(List.of(0, 0, 0, 1, 1, 1, 2, 2, 3)));
        for (int i = 0; i < PER_BURST && !isOver() && open < MAX_OPEN; i++) {
            open++;
            started++;
            run().after(Duration.ofMillis(random.below(30)), () -> program.step(() -> open--));
        }
        if (random.chance(0.05))
            run().after(Duration.ofMillis(random.below(40)), run().gateways::cutOne);
    }

    /// Every read is checked against all earlier writes.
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
        return isOver() && open == 0;
    }

    /// It waits first, so that no batch that is still to be replayed passes for absent.
    @Override
    public void readAllKeys(Runnable done) {
        run().after(
                        Duration.ofSeconds(15),
                        () -> audit(programs, world.now() + SETTLING.toNanos(), done));
    }

    private void audit(List<Program> rest, long untilNanos, Runnable done) {
        if (rest.isEmpty()) done.run();
        else
            rest.getFirst()
                    .audit(
                            world.now() > untilNanos,
                            holds -> {
                                if (holds) audit(rest.subList(1, rest.size()), untilNanos, done);
                                else run().later(() -> audit(rest, untilNanos, done));
                            });
    }
}
