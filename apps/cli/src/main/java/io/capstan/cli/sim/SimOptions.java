package io.capstan.cli.sim;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.mutation.Workloads;
import io.capstan.operatorsim.OperatorPlan;
import io.capstan.server.port.IoErrorText;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.FaultSchedule;
import io.capstan.sim.run.Campaign;
import io.capstan.sim.run.CampaignOptions;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulatedProtocol;
import io.capstan.sim.swarm.WorkloadOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The options that select simulated runs: protocol, seeds, operations, faults, and overrides of
/// what a seed would choose.
final class SimOptions {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Parameters(
            paramLabel = "PROTOCOL",
            arity = "0..1",
            description = "The replication protocol (default: ${DEFAULT-VALUE}).")
    private String protocol = TablePolicy.DEFAULT.replication();

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "The seeds to run (default:" + " 1..20).")
    private String seeds = "1..20";

    @Option(names = "--ops", paramLabel = "N", description = "Operations per seed (default: 1000).")
    private int operations = 1_000;

    @Option(
            names = "--faults",
            paramLabel = "all|none|LIST",
            description = "The faults to inject (default: all).")
    private String faults = "all";

    @Option(
            names = "--invariants",
            paramLabel = "on|off",
            description =
                    "Also check internal invariants, which clients cannot observe (default:"
                            + " on).")
    private String invariants = "on";

    @Option(
            names = "--schedule",
            paramLabel = "FILE",
            description =
                    "A schedule of faults to replay instead of random ones; - for standard"
                            + " input.")
    private @Nullable String schedule;

    @Option(
            names = "--policy",
            paramLabel = "KEY=VALUE,...",
            description =
                    "The policy of every table, such as read_quorum=one,write_quorum=one; 'help'"
                            + " lists the policies that are chosen at random otherwise.")
    private String policy = "";

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "The consistency level of every read (default: random).")
    private String level = "";

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description =
                    "Run transactions instead of single requests: list-append, bank, rw-register,"
                            + " phantom, locked-append, or 'transactions' for all of them; 'sql' for SQL"
                            + " sessions with migrations and restores; 'nodes' for a cluster that shrinks and grows;"
                            + " 'sagas' for sagas over tables, SQL and HTTP services;"
                            + " 'nodes-healing' for one whose nodes are drained and healed;"
                            + " '3pc' and 'sql-3pc' for transactions and SQL with three-phase commits;"
                            + " 'votes' for transactions with commits by votes;"
                            + " 'sql-staged' for SQL that stages even a few writes;"
                            + " 'sql-sessions' for notifications and shared locks;"
                            + " 'sql-locks' for locks while leaders move;"
                            + " 'sql-indexes' for indexes that several nodes build;"
                            + " 'sql-sequences' for sequences that nodes cache;"
                            + " 'sql-buckets' for keys that are spread over buckets;"
                            + " 'sql-replication' for a subscriber of a replication slot;"
                            + " 'sql-vectors' for searches while a vector index is rebuilt;"
                            + " 'sql-batches' for updates in batches;"
                            + " 'sql-service' for service under a lasting fault of the network;"
                            + " 'sql-conversions' for tables that change their policies;"
                            + " 'sql-levels' for levels, tokens and regions;"
                            + " 'sql-available' for quorum and multi-primary tables;"
                            + " 'sql-conflicts' for their concurrent writes and migrations;"
                            + " 'sql-constraints' for their keys and bounded counters;"
                            + " 'sql-fresh' for reads just after other nodes' commits;"
                            + " 'sql-definitions' for the same with schema changes;"
                            + " 'sql-lookups' for lookups by index and inserts;"
                            + " 'sql-values' for values in chunks and large objects;"
                            + " 'sql-drops' for ranges that are dropped and written again;"
                            + " 'sql-tentative' for commits on both sides of long cuts;"
                            + " 'sql-objects' for triggers, partitions and other objects;"
                            + " 'programs' for shard programs;"
                            + " 'dynamodb', 'cql', 'etcd', 'redis', 'zookeeper' and 'kafka' for gateways;"
                            + " 'copy' for online copies; 'leaderless-feed' for feeds of merged rows;"
                            + " 'memory' and 'near-cache' for caches,"
                            + " 'overload' for more requests than the nodes can serve;"
                            + " 'regions' for requests at local_majority.")
    private String workload = "";

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description =
                    "The level of the transactions: serializable (default), snapshot or"
                            + " read-committed. With 'sql', each seed chooses by default.")
    private String isolation = "";

    @Option(
            names = "--alter",
            paramLabel = "KEY=VALUE,...",
            description =
                    "Alter the tables to these options and back, again and again. The checks keep"
                            + " the original guarantees.")
    private String alter = "";

    @Option(
            names = "--reshard",
            description =
                    "Split, merge and move shards at random, and check scans and batches beside the workload.")
    private boolean reshard;

    @Option(names = "--direct", description = "Clients go straight to the leaders of shards.")
    private boolean direct;

    @Option(
            names = "--operator",
            description = "An operator grows, changes, saves, restores and recovers the cluster.")
    private boolean operator;

    @Option(
            names = "--claim",
            paramLabel = "KEY=VALUE,...",
            description =
                    "Check tables as if they had this policy, and reads as if they had"
                            + " consistency=LEVEL or isolation=LEVEL. Guarantees that were never given"
                            + " must be reported as violated.")
    private String claim = "";

    @Option(names = "--only", paramLabel = "N", description = "Stop after this many operations.")
    private int only;

    @Option(names = "--clients", paramLabel = "N", description = "Number of clients.")
    private int clients;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Seeds to run in parallel (default: the number of processors).")
    private int jobs = Runtime.getRuntime().availableProcessors();

    /// Whether to only list the kinds of faults.
    boolean isFaultListRequested() {
        return faults.equals("help");
    }

    /// Whether to only list the random policies.
    boolean isPolicyListRequested() {
        return policy.equals("help");
    }

    /// The faults to inject, as given on the command line.
    String faults() {
        return faults;
    }

    /// Whether the options change the plan that a seed gives.
    boolean changesPlan() {
        return schedule != null || only > 0 || clients > 0;
    }

    SimulatedProtocol protocol() {
        try {
            return SimulatedProtocol.named(protocol);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    /// The seeds to run, and their faults.
    CampaignOptions campaignOptions() {
        SeedRange range = SeedRange.parse(seeds, mixee.commandLine());
        if (operations < 1) throw usageError("--ops must be at least 1");
        if (jobs < 1) throw usageError("--jobs must be at least 1");
        return new CampaignOptions(
                protocol().name(),
                range.from(),
                range.to(),
                operations,
                faultKinds(),
                invariantsAreOn(),
                jobs,
                planOverrides());
    }

    private CampaignOverrides planOverrides() {
        try {
            CampaignOverrides given =
                    CampaignOverrides.of(policy, level)
                            .withClaim(claim)
                            .withAlter(alter)
                            .withReshard(reshard)
                            .withDirect(direct);
            if (operator) given = given.withOperator(OperatorPlan.beside(protocol, workload));
            CampaignOverrides terms = Workloads.add(given, workload, isolation);
            terms.check(protocol);
            return terms;
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private boolean invariantsAreOn() {
        if (!invariants.equals("on") && !invariants.equals("off"))
            throw usageError("--invariants takes on or off, not '" + invariants + "'");
        return invariants.equals("on");
    }

    private List<FaultKind> faultKinds() {
        try {
            return FaultKind.parse(faults);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    /// The plan of a seed, with the changes that these options make.
    SimulationPlan plan(CampaignOptions options, long seed) {
        SimulationPlan plan = Campaign.plan(options, seed);
        WorkloadOptions load = plan.config().workload();
        if (clients > 0
                && clients < plan.config().nodes()
                && plan.overrides().transactions().orElse(null) instanceof ExternalWorkload workload
                && workload.needsAClientForEachNode())
            throw usageError(
                    "this workload has a client at each node, so --clients must be at least "
                            + plan.config().nodes());
        plan =
                plan.with(
                        plan.config()
                                .with(
                                        load.withSize(
                                                only > 0 ? only : load.operations(),
                                                clients > 0 ? clients : load.clients())));
        return schedule == null ? plan : plan.with(read(schedule));
    }

    private FaultSchedule read(String file) {
        try {
            String text =
                    file.equals("-")
                            ? new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
                            : Files.readString(Path.of(file));
            return FaultSchedule.parse(text);
        } catch (IOException e) {
            throw usageError("cannot read " + file + ": " + IoErrorText.of(e));
        } catch (IllegalArgumentException e) {
            throw usageError(file + ": " + e.getMessage());
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(mixee.commandLine(), message);
    }
}
