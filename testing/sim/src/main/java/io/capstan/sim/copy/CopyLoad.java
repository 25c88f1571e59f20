package io.capstan.sim.copy;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.random.Randomness;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.invariant.LinearizabilityCheck;
import io.capstan.sim.invariant.ReadOriginCheck;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The usual clients on a table that [Conversions] replace again and again. Their requests follow
/// the table by themselves, or get its new id a moment later without having read the catalog.
///
/// Laws: those of [StaleReadCheck] and [RowPairs]. In half of the runs every policy is
/// linearizable, and so must the whole history be, which also shows a write that took effect twice.
final class CopyLoad implements ClientLoad {

    private final ExternalWorkload.Run run;
    private final Workload workload;
    private final Conversions conversions;
    private final RowPairs pairs;
    private final Map<String, TableEntry> tables = new TreeMap<>();
    private boolean stopped;

    /// The last client is the operator.
    CopyLoad(ExternalWorkload.Run run) {
        this.run = run;
        List<SimClient> clients = run.clients();
        Randomness random = new Randomness(run.config().seed()).stream(CopyPlan.NAME);
        boolean staysLinearizable = random.nextBoolean();
        List<OperationObserver> checks = new ArrayList<>(run.observers());
        checks.add(new ReadOriginCheck(run.violations()));
        checks.add(new StaleReadCheck(run.violations(), run.config().clockErrorMillis()));
        if (staysLinearizable) checks.add(new LinearizabilityCheck(run.violations(), false));
        workload =
                new Workload(
                        run.world(),
                        run.config().workload(),
                        random.stream("traffic"),
                        clients.subList(0, clients.size() - 1),
                        List.of(),
                        checks);
        workload.useOnlyTableQuorums();
        conversions = new Conversions(run, clients.getLast(), staysLinearizable, this::use);
        pairs = new RowPairs(run, clients.getLast(), tables);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        use(new TableEntry(id, table.name(), table.policy()));
    }

    private void use(TableEntry table) {
        if (table.equals(tables.put(table.name(), table)) || !table.name().equals(CopyPlan.COPIED))
            return;
        TableSpec spec = new TableSpec(table.name(), table.policy());
        workload.addTable(spec, table.id(), spec.guarantees());
        if (!stopped)
            run.world()
                    .logEvent(
                            0,
                            "uses " + table.id() + " " + PolicyOptions.toOptions(table.policy()));
        workload.rereadHotKeys();
    }

    @Override
    public void start(long forNanos) {
        workload.start(forNanos);
        conversions.start();
        pairs.start();
    }

    @Override
    public boolean replacesTables() {
        return true;
    }

    @Override
    public void burst() {
        workload.burst();
    }

    @Override
    public void rereadHotKeys() {
        workload.rereadHotKeys();
    }

    @Override
    public void stop() {
        stopped = true;
        workload.stop();
        conversions.stop();
        pairs.stop();
    }

    @Override
    public boolean isDone() {
        return workload.isDone() && (!stopped || (conversions.isDone() && pairs.isDone()));
    }

    @Override
    public void readAllKeys(Runnable done) {
        workload.readAllKeys(() -> pairs.check(done));
    }
}
