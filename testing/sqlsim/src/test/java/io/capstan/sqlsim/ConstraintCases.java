package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.time.HybridTime;
import io.capstan.node.Protocols;
import io.capstan.sim.world.SimNode;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// What can happen to node 1 and to the database beside a table with constraints.
abstract class ConstraintCases extends AvailableCases {
    private final MemoryLocation files = new MemoryLocation();
    private Predicate<NodeOperation> isFatal = _ -> false;

    @Override
    int places() {
        return 4;
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (!isFatal.test(operation)) return;
        isFatal = _ -> false;
        here.process().pause(SECOND_NANOS);
        world.scheduler().at(world.now() + SECOND_NANOS / 2, () -> here.process().kill(true));
    }

    /// Node 1 crashes before its statement has heard the answer to this request.
    void crashDuring(String sql, Predicate<NodeOperation> request) {
        isFatal = request;
        here.process().startThread(0, () -> here.execute(sql), () -> {});
        pass(3);
        assertThat(here.process().isAlive()).isFalse();
        here = connectAgain(1, 1);
    }

    void restartInMinority() {
        pass(2);
        cut();
        here.process().kill(true);
        pass(8);
        here = connectAgain(1, 1);
    }

    <T> T call(Function<CapstanClient, T> request) {
        return on(there.process(), () -> request.apply(there.process().client()));
    }

    /// Node 4 takes over the replicas of node 1, and `here` goes to node 3.
    void replaceNode(boolean isDiskLost) {
        SimNode old = world.node(1);
        here.process().end();
        old.expectRemoval();
        if (isDiskLost) old.wipe();
        world.network().heal();
        SimNode next = world.startNode(4, "n4", List.of(world.node(2)));
        pass(8);
        var _ = call(client -> client.replaceNode(old.id(), next.id()));
        pass(20);
        here = connect(3);
    }

    /// Restores a backup that has read the main keyspace before these statements, and the other
    /// tables after them.
    void restoreBackupAround(String... statements) {
        List<SavedTable> tables =
                new ArrayList<>(
                        backUp().stream()
                                .filter(table -> table.name().equals("sql.capstan"))
                                .toList());
        run(there, statements);
        backUp().stream().filter(table -> !table.name().equals("sql.capstan")).forEach(tables::add);
        restore(tables, NontransactionalRows.REPLACE);
    }

    void restore(List<SavedTable> tables, NontransactionalRows rule) {
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY,
                        rule,
                        HybridTime.MAX);
        var _ =
                call(client ->
                        RestoreJob.prepare(client, files, tables, options, new Progress(0, _ -> {}))
                                .run());
        pass(2);
    }

    List<SavedTable> backUp() {
        pass(1);
        return call(client ->
                        new BackupJob(client, files, new Progress(0, _ -> {}))
                                .run(
                                        new TableSelection(List.of("sql.capstan")),
                                        Optional.empty(),
                                        Optional.empty()))
                .tables();
    }
}
