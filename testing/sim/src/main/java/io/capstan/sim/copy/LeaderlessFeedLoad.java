package io.capstan.sim.copy;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.sim.crdt.CrdtLoad;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.workload.Workload;
import java.util.ArrayList;
import java.util.List;

/// The usual clients, and two readers of each table's feed. One starts before the first write, and
/// the other later with a first scan.
///
/// Law: once the replicas agree, the last state that a reader has got of each row is theirs. So it
/// has every acknowledged write or a newer state, deletions too. Only a reader of a table with a
/// short `version_age` may get an error, and then starts again.
final class LeaderlessFeedLoad implements ClientLoad {

    private static final long POLL_NANOS = 200_000_000;

    private final ExternalWorkload.Run run;
    private final SimClient client;
    private final ClientLoad writers;
    private final Randomness random;
    private final List<MirroringReader> readers = new ArrayList<>();

    /// The last client reads the feeds.
    LeaderlessFeedLoad(ExternalWorkload.Run run) {
        this.run = run;
        List<SimClient> clients = run.clients();
        client = clients.getLast();
        random = new Randomness(run.config().seed()).stream(LeaderlessFeedPlan.NAME);
        List<SimClient> others = clients.subList(0, clients.size() - 1);
        writers =
                CrdtLoad.isWanted(run.config())
                        ? new CrdtLoad(
                                run.world(), run.config(), others, run.violations(), run.counts())
                        : new Workload(
                                run.world(),
                                run.config().workload(),
                                random.stream("traffic"),
                                others,
                                List.of(),
                                run.observers());
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        writers.addTable(table, id, promised);
        addReader(new TableEntry(id, table.name(), table.policy()), FeedOptions.DEFAULT);
    }

    private MirroringReader addReader(TableEntry table, FeedOptions options) {
        readers.add(
                new MirroringReader(
                        run, client, table, options, random.stream("reader" + readers.size())));
        return readers.getLast();
    }

    @Override
    public boolean isReady() {
        return readers.stream().allMatch(MirroringReader::isOpen);
    }

    @Override
    public void start(long forNanos) {
        writers.start(forNanos);
        for (MirroringReader first : readers) {
            first.disturbLater();
            run.world()
                    .scheduler()
                    .at(
                            run.world().now() + random.below(forNanos / 2),
                            () ->
                                    addReader(first.table, FeedOptions.DEFAULT.withFirstScan())
                                            .disturbLater());
        }
    }

    @Override
    public void burst() {
        writers.burst();
    }

    @Override
    public void rereadHotKeys() {
        writers.rereadHotKeys();
    }

    @Override
    public void stop() {
        writers.stop();
        readers.forEach(MirroringReader::stopDisturbing);
    }

    @Override
    public boolean isDone() {
        return writers.isDone();
    }

    @Override
    public void readAllKeys(Runnable done) {
        readers.forEach(MirroringReader::stopDisturbing);
        compareFrom(
                0,
                HybridTime.ofMillis(client.clusterMillis() + 4 * run.config().clockErrorMillis()),
                done);
    }

    private void compareFrom(int index, HybridTime converged, Runnable done) {
        if (index == readers.size()) done.run();
        else if (!readers.get(index).hasReached(converged))
            run.world()
                    .scheduler()
                    .at(run.world().now() + POLL_NANOS, () -> compareFrom(index, converged, done));
        else
            WholeTable.read(
                    run,
                    client,
                    readers.get(index).table,
                    rows -> {
                        readers.get(index).compareWith(rows);
                        compareFrom(index + 1, converged, done);
                    });
    }
}
