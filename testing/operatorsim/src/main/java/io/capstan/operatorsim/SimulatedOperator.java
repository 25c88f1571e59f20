package io.capstan.operatorsim;

import io.capstan.core.random.Randomness;
import io.capstan.gatewaysim.etcd.EtcdPlan;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.operation.Action;
import io.capstan.operatorsim.operation.BackupActions;
import io.capstan.operatorsim.operation.NodeActions;
import io.capstan.operatorsim.operation.Recoveries;
import io.capstan.operatorsim.operation.Subject;
import io.capstan.operatorsim.operation.TableActions;
import io.capstan.sim.simulation.Operator;
import java.util.ArrayList;
import java.util.List;

/// The order of the actions in one run. A seed chooses about half of them, and lets some overlap; a
/// tour takes all, one after another.
final class SimulatedOperator implements Operator {
    private final Subject subject;
    private final Cluster cluster;
    private final NodeActions nodes;
    private final TableActions tables;
    private final BackupActions backups;
    private final Recoveries recoveries;
    private final Randomness random;
    private final boolean isTour;
    private final boolean losesDiskEarly;

    SimulatedOperator(Subject subject, boolean mayLoseDiskEarly, Runnable forgetReplicas) {
        this.subject = subject;
        isTour = subject.isTour;
        cluster = subject.cluster;
        random = cluster.random.stream("actions");
        losesDiskEarly = mayLoseDiskEarly && random.chance(0.35);
        nodes = new NodeActions(subject);
        tables = new TableActions(subject);
        backups = new BackupActions(subject, forgetReplicas);
        recoveries = new Recoveries(subject, backups, forgetReplicas);
    }

    @Override
    public void begin(Operator.Stage stage, Runnable whenDone) {
        cluster.threads.start(() -> {
            switch (stage) {
                case BEFORE_WORKLOAD -> build();
                case DURING_WORKLOAD -> change();
                case AFTER_WORKLOAD -> breakHistory();
            }
            whenDone.run();
        });
    }

    private void build() {
        nodes.found();
        perform(Action.GROW);
        if (!isTour) backups.startContinuous();
        if (!isTour) subject.addSink();
        if (!sharesHistory()) choose(Action.RECOVER, Action.RESTORE).forEach(this::perform);
        perform(Action.ADD_REGION);
        if (losesDiskEarly) nodes.prepareLoss();
        cluster.setShared(true);
        if (sharesHistory()) subject.clients.mirror().setCompacted(true);
    }

    /// The workload `etcd` watches the keyspace from its first revision, and compacts it.
    private boolean sharesHistory() {
        return subject.kind.workload().equals(EtcdPlan.NAME);
    }

    /// The workload's last checks need a cluster at rest.
    private void change() {
        if (losesDiskEarly) nodes.loseBesideWorkload();
        if (!isTour && random.chance(0.3))
            cluster.set("splitting=on,split.size=2KiB,split.max_shards_per_node=12");
        List<List<Action>> lanes =
                List.of(
                        choose(Action.DRAIN, Action.HEAL, Action.NODE_DOWN),
                        choose(Action.ALTER, Action.REPLICAS, Action.COPY),
                        choose(Action.SPLIT, Action.BACKUP));
        if (isTour) lanes.forEach(lane -> lane.forEach(this::perform));
        else lanes.stream().map(this::startLane).toList().forEach(Runnable::run);
        subject.clients.writeThroughEachNode();
        cluster.set("splitting=off,balancing=off");
        subject.awaitJobs();
    }

    private Runnable startLane(List<Action> lane) {
        return cluster.threads.start(() -> {
            for (Action action : lane) {
                cluster.threads.sleep(random.below(3_000));
                perform(action);
            }
        });
    }

    private void breakHistory() {
        cluster.setShared(false);
        cluster.set("balancing=on");
        subject.clients.audit("after the workload");
        subject.clients.mirror().setCompacted(false);
        subject.awaitReplicas();
        (isTour && !sharesHistory()
                        ? choose(Action.REPLACE, Action.FULL_DISK, Action.UNDO)
                        : choose(
                                Action.REPLACE,
                                Action.FULL_DISK,
                                Action.HEAL,
                                Action.UNDO,
                                Action.RESTORE,
                                Action.RECOVER))
                .forEach(this::perform);
        for (Action ttl : choose(Action.TTL)) {
            perform(ttl);
            if (!isTour && random.chance(0.3)) perform(Action.COPY);
        }
        perform(Action.NEW_CLUSTER);
    }

    private List<Action> choose(Action... actions) {
        if (isTour) return List.of(actions);
        List<Action> chosen = new ArrayList<>();
        for (Action action : actions)
            if (random.chance(0.4)) chosen.add(random.below(chosen.size() + 1), action);
        return chosen;
    }

    private void perform(Action action) {
        if (List.of(
                        Action.RESTORE,
                        Action.UNDO,
                        Action.RECOVER,
                        Action.FULL_DISK,
                        Action.NEW_CLUSTER)
                .contains(action)) subject.clients.mirror().historyWillBreak();
        if (action != Action.GROW) subject.clients.start();
        subject.perform(
                action,
                () ->
                        switch (action) {
                            case GROW -> nodes.grow();
                            case ADD_REGION -> nodes.addRegion();
                            case DRAIN -> nodes.drain();
                            case HEAL -> nodes.heal();
                            case REPLACE -> tables.duringJob(nodes::replace);
                            case SPLIT -> tables.split();
                            case ALTER -> tables.alter();
                            case REPLICAS -> tables.changeReplicas();
                            case TTL -> tables.setTtl();
                            case COPY -> tables.copy();
                            case BACKUP -> backups.backUp();
                            case NODE_DOWN -> backups.backUpWithNodeDown();
                            case RESTORE ->
                                    (isTour || random.nextBoolean())
                                            ? tables.afterChange(backups::restore)
                                            : tables.duringJob(backups::restore);
                            case UNDO -> backups.undo();
                            case RECOVER -> tables.duringJob(recoveries::recover);
                            case FULL_DISK -> tables.duringJob(tables::fillDisks);
                            case NEW_CLUSTER -> backups.moveToNewCluster();
                        });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
