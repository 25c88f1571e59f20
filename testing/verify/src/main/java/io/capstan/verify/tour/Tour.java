package io.capstan.verify.tour;

import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.recording.judge.ExpectedGuarantees;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.scenario.SampleOptions;
import io.capstan.verify.live.LiveCluster;
import io.capstan.verify.live.LiveRunException;
import io.capstan.verify.live.NodeCommandLine;
import io.capstan.verify.live.OperationRecorder;
import io.capstan.verify.live.VerifyRun;
import io.capstan.verify.plan.LinkFault;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs the tour: three real nodes and two tables, one that always stays consistent and one that
/// always answers. The leader of the first table is isolated and later reconnected. Then come the
/// [Corners]. [#runAll] does the same with a table of each protocol.
public final class Tour {
    private static final int NODES = 3;
    private static final int CALM_SECONDS = 3;
    private static final int CUT_SECONDS = 4;
    private static final long PATIENCE_MILLIS = 20_000;
    private static final long LOOK_MILLIS = 20;
    private static final long NANOS_A_MILLI = 1_000_000;

    /// The options of a table, and their meaning in words.
    private record TableExample(String name, String options, List<String> description) {}

    private static final TableExample LEDGER =
            new TableExample(
                    "ledger",
                    "replication=raft shards=1",
                    List.of(
                            "Two of its three replicas decide everything. If two cannot be reached",
                            "there is no answer, but there is never a wrong one."));

    private static final TableExample CARTS =
            new TableExample(
                    "carts",
                    "replication=quorum read_quorum=one write_quorum=one conflict=lww shards=1",
                    List.of(
                            "Each replica answers by itself. There is always an answer, but it may"
                                    + " be",
                            "old, and of two concurrent writes one is lost."));

    private final LiveCluster cluster;
    private final Consumer<String> out;
    private final CountDownLatch never = new CountDownLatch(1);

    private Tour(LiveCluster cluster, Consumer<String> out) {
        this.cluster = cluster;
        this.out = out;
    }

    /// Runs the tour and prints it to `out`, line by line. Returns the verdict on each table, in
    /// the order of the tables. `folder` receives the data and logs of the nodes. Throws a
    /// [LiveRunException] if the tour cannot start.
    public static List<RunVerdict> run(NodeCommandLine launch, Path folder, Consumer<String> out)
            throws InterruptedException {
        return on(new LiveCluster(launch, folder, NODES, false), out, Tour::compareTwo);
    }

    /// Like [#run], with a table of each protocol, on as many nodes as the largest one needs.
    public static List<RunVerdict> runAll(
            List<ReplicationProtocol<?>> protocols,
            NodeCommandLine launch,
            Path folder,
            Consumer<String> out)
            throws InterruptedException {
        int nodes =
                protocols.stream()
                        .mapToInt(protocol -> protocol.rules().defaultReplicas())
                        .max()
                        .orElse(NODES);
        return on(
                new LiveCluster(launch, folder, nodes, false),
                out,
                tour -> tour.compareAll(protocols));
    }

    private interface Route {
        List<RunVerdict> follow(Tour tour) throws InterruptedException;
    }

    private static List<RunVerdict> on(LiveCluster cluster, Consumer<String> out, Route route)
            throws InterruptedException {
        Thread hook = new Thread(cluster::close);
        Runtime.getRuntime().addShutdownHook(hook);
        try (cluster) {
            cluster.startAll();
            return route.follow(new Tour(cluster, out));
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private List<RunVerdict> compareTwo() throws InterruptedException {
        out.accept("Three nodes are running, each in its own process. The tour uses two tables:");
        List<TourTable> tables = List.of(createTable(LEDGER), createTable(CARTS));
        PartitionSides sides = new PartitionSides(NODES, leader(tables.getFirst()));
        try (PartitionRequests questions = new PartitionRequests(cluster, tables, sides, out)) {
            questions.prepare();
            load(tables, sides, questions);
            heal(tables, sides, questions);
        }
        List<RunVerdict> verdicts = check(tables);
        new Corners(cluster, sides, out).run();
        return verdicts;
    }

    private List<RunVerdict> compareAll(List<ReplicationProtocol<?>> protocols)
            throws InterruptedException {
        out.accept(
                cluster.size()
                        + " nodes are running, each in its own process. Each has a replica of every table:");
        List<TourTable> tables = protocols.stream().map(this::createTable).toList();
        PartitionSides sides = new PartitionSides(cluster.size(), leader(tables.getFirst()));
        try (PartitionRequests questions = new PartitionRequests(cluster, tables, sides, out)) {
            questions.prepare();
            awaitAgreement(questions);
            cluster.proxies().set(sides.cuts(), new LinkFault.Stall());
            out.accept("");
            out.accept(
                    sides.isolatedName()
                            + " is now cut off from "
                            + sides.majorityNames()
                            + "; clients still reach every node.");
            tables.forEach(questions::awaitFailover);
            out.accept("Every table had 10 apples. Now both sides get the same requests:");
            questions.runDuringPartition();
            heal(tables, sides, questions);
        }
        return check(tables);
    }

    private int leader(TourTable table) throws InterruptedException {
        for (long waited = 0; waited < PATIENCE_MILLIS; waited += LOOK_MILLIS) {
            OptionalInt leader = cluster.leaderOf(table.id().value());
            if (leader.isPresent()) return leader.getAsInt();
            pause();
        }
        throw new LiveRunException(table.name() + " has no leader");
    }

    private void pause() throws InterruptedException {
        var _ = never.await(LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private TourTable createTable(ReplicationProtocol<?> protocol) {
        Map<String, String> options = SampleOptions.of(protocol);
        options.put("shards", "1");
        options.put("replicas", Integer.toString(cluster.size()));
        TableExample example =
                new TableExample(protocol.name(), SampleOptions.format(options, " "), List.of());
        return createTable(example, new ProtocolRegistry(List.of(protocol.rules())));
    }

    private TourTable createTable(TableExample choice) {
        return createTable(choice, ProtocolRegistry.BUILT_IN);
    }

    private TourTable createTable(TableExample choice, ProtocolRegistry protocols) {
        if (!choice.description.isEmpty()) out.accept("");
        out.accept(choice.name + ": " + choice.options);
        choice.description.forEach(line -> out.accept("  " + line));
        TablePolicy policy =
                protocols
                        .parse(SampleOptions.parse(choice.options.replace(' ', ',')))
                        .orElseThrow();
        if (!(protocols.guarantees(policy)
                instanceof ParseResult.Value<Guarantees>(Guarantees guarantees)))
            throw new IllegalStateException("no guarantees of " + policy);
        TableId id = VerifyRun.table(cluster, choice.name, policy);
        return new TourTable(choice.name, id, guarantees, new OperationRecorder());
    }

    private void load(List<TourTable> tables, PartitionSides sides, PartitionRequests questions)
            throws InterruptedException {
        out.accept("");
        out.accept("Clients at each node use both tables. Answers per second and median latency:");
        try (TourLoad load = new TourLoad(cluster, tables, sides)) {
            load.header().forEach(out);
            for (int i = 0; i < CALM_SECONDS; i++) out.accept(load.awaitSecond());
            cluster.proxies().set(sides.cuts(), new LinkFault.Stall());
            out.accept(
                    sides.isolatedName()
                            + ", the leader of ledger, is now cut off from "
                            + sides.majorityNames()
                            + "; clients still reach every node.");
            for (int i = 0; i < CUT_SECONDS; i++) out.accept(load.awaitSecond());
            out.accept("");
            out.accept("Both tables had 10 apples. Now both sides get the same requests:");
            questions.runDuringPartition();
            load.end();
        }
    }

    private void awaitAgreement(PartitionRequests questions) throws InterruptedException {
        long begun = System.nanoTime();
        while (!questions.allNodesAgree()) {
            if (System.nanoTime() - begun > PATIENCE_MILLIS * NANOS_A_MILLI)
                throw new LiveRunException("the nodes still return different rows");
            pause();
        }
    }

    private void heal(List<TourTable> tables, PartitionSides sides, PartitionRequests questions)
            throws InterruptedException {
        cluster.proxies().healAll();
        long healed = System.nanoTime();
        awaitAgreement(questions);
        out.accept("");
        out.accept(
                String.format(
                        Locale.ROOT,
                        "%s is back. After %.1f s all nodes return the same rows:",
                        sides.isolatedName(),
                        (System.nanoTime() - healed) / 1e9));
        for (TourTable table : tables)
            out.accept("  " + table.name() + " has " + questions.apples(table) + " apples");
        questions.recordFinalReads();
    }

    private List<RunVerdict> check(List<TourTable> tables) {
        out.accept("");
        out.accept("Did each table keep its guarantees? The verdict on what clients saw:");
        List<RunVerdict> findings = new ArrayList<>();
        for (TourTable table : tables) {
            Consistency promised = table.guarantees().policy().consistency();
            RunVerdict finding = checkHistory(table, promised);
            findings.add(finding);
            printVerdict(
                    tables,
                    table.name(),
                    table.guarantees().pacelc(),
                    finding.label() + ": " + finding.sentence());
            if (!promised.equals(Consistency.LINEARIZABLE)) {
                RunVerdict more = checkHistory(table, Consistency.LINEARIZABLE);
                printVerdict(
                        tables,
                        "",
                        "",
                        "At the consistency level of "
                                + tables.getFirst().name()
                                + " it would be "
                                + more.label()
                                + ".");
            }
        }
        return findings;
    }

    private static RunVerdict checkHistory(TourTable table, Consistency to) {
        return new ExpectedGuarantees(table.guarantees(), to)
                .check(table.recorder().chronicle(), CheckLimits.standard());
    }

    /// Prints each part of the verdict on its own line.
    private void printVerdict(List<TourTable> tables, String name, String pacelc, String verdict) {
        String indent =
                String.format(
                        Locale.ROOT, "  %-" + TourTable.nameWidth(tables) + "s%-7s", name, pacelc);
        out.accept(indent + verdict.replace("; ", ";\n" + " ".repeat(indent.length())));
    }
}
