package io.capstan.sim.swarm;

import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.random.Randomness;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.SampleOptions;
import io.capstan.sim.fault.FaultKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Settings that apply to every run of a campaign, in place of what its seed generates.
///
/// - `policy`: the options of every table; if empty, the seed decides.
/// - `level`: the level of every read; if empty, the seed decides.
/// - `claim`: options whose guarantees the checks assume, although the tables do not have them.
///   This is a negative control: the checks must find that a guarantee nobody gave is violated. The
///   option `consistency` is a level that every read must satisfy in addition to its own. The
///   option `isolation` is a level that all transactions must satisfy.
/// - `transactions`: if present, clients run transactions instead of single requests.
/// - `alter`: options that every table gets and loses again, in turns, during the run. The checks
///   keep the original guarantees, so the altered table must have them too.
/// - `reshard`: whether shards are split, merged and moved during the run.
/// - `direct`: whether clients follow the nodes' hints to the leaders.
/// - `operator`: if present, an operator changes the cluster before, during and after the workload.
public record CampaignOverrides(
        SortedMap<String, String> policy,
        Optional<Consistency> level,
        SortedMap<String, String> claim,
        Optional<WorkloadPlan> transactions,
        SortedMap<String, String> alter,
        boolean reshard,
        boolean direct,
        Optional<OperatorChoice> operator) {
    /// Overrides nothing.
    public static final CampaignOverrides NONE =
            new CampaignOverrides(
                    new TreeMap<>(),
                    Optional.empty(),
                    new TreeMap<>(),
                    Optional.empty(),
                    new TreeMap<>(),
                    false,
                    false,
                    Optional.empty());

    private static final String CONSISTENCY_OPTION = "consistency";

    private static final List<String> FIXED_OPTIONS =
            List.of("partitioning", "replication", "shards");

    public CampaignOverrides {
        policy = Collections.unmodifiableSortedMap(new TreeMap<>(policy));
        claim = Collections.unmodifiableSortedMap(new TreeMap<>(claim));
        alter = Collections.unmodifiableSortedMap(new TreeMap<>(alter));
    }

    /// Uses these options for every table.
    public static CampaignOverrides ofPolicy(String options) {
        return new CampaignOverrides(
                parseOptions(options),
                Optional.empty(),
                new TreeMap<>(),
                Optional.empty(),
                new TreeMap<>(),
                false,
                false,
                Optional.empty());
    }

    /// Uses these options for every table and this level for every read; an empty text overrides
    /// nothing.
    public static CampaignOverrides of(String options, String level) {
        CampaignOverrides terms = ofPolicy(options);
        return level.isEmpty() ? terms : terms.withLevel(level(level));
    }

    /// The same overrides, with the claim that tables have these options.
    public CampaignOverrides withClaim(String options) {
        return new CampaignOverrides(
                policy,
                level,
                parseOptions(options),
                transactions,
                alter,
                reshard,
                direct,
                operator);
    }

    /// The same overrides, with tables that are altered to these options and back.
    public CampaignOverrides withAlter(String options) {
        return new CampaignOverrides(
                policy,
                level,
                claim,
                transactions,
                parseOptions(options),
                reshard,
                direct,
                operator);
    }

    /// The same overrides, with or without splits and merges.
    public CampaignOverrides withReshard(boolean isOn) {
        return new CampaignOverrides(
                policy, level, claim, transactions, alter, isOn, direct, operator);
    }

    /// The same overrides, with or without clients that go straight to leaders.
    public CampaignOverrides withDirect(boolean isOn) {
        return new CampaignOverrides(
                policy, level, claim, transactions, alter, reshard, isOn, operator);
    }

    public CampaignOverrides withOperator(OperatorChoice chosen) {
        return new CampaignOverrides(
                policy, level, claim, transactions, alter, reshard, direct, Optional.of(chosen));
    }

    /// The same overrides, with every read at this level.
    public CampaignOverrides withLevel(Consistency all) {
        return new CampaignOverrides(
                policy, Optional.of(all), claim, transactions, alter, reshard, direct, operator);
    }

    /// The same overrides with a workload of transactions; an empty name changes nothing.
    public CampaignOverrides withTransactions(String workload, String isolation) {
        if (!workload.isEmpty()) return withWorkload(TransactionPlan.parse(workload, isolation));
        if (isolation.isEmpty()) return this;
        throw new IllegalArgumentException("--isolation needs --workload");
    }

    /// The same overrides with this workload.
    public CampaignOverrides withWorkload(WorkloadPlan workload) {
        return new CampaignOverrides(
                policy, level, claim, Optional.of(workload), alter, reshard, direct, operator);
    }

    /// Whether the policy is `partitioning=directory`: all tables with a log are directory tables,
    /// and their partitions move.
    public boolean hasDirectories() {
        return DirectoryOptions.namesDirectory(policy);
    }

    /// Whether the workload allows faults of this kind.
    public boolean tolerates(FaultKind kind) {
        return transactions.map(workload -> workload.tolerates(kind)).orElse(true)
                && operator.map(chosen -> chosen.tolerates(kind)).orElse(true);
    }

    /// The level that all transactions must satisfy instead of their own, if any.
    public Optional<IsolationLevel> claimedIsolation() {
        return Optional.ofNullable(claim.get("isolation"))
                .map(name ->
                        IsolationLevel.named(name)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "there is no isolation level '"
                                                        + name
                                                        + "'; there are "
                                                        + IsolationLevel.labels())));
    }

    /// Parses `read_quorum=one,write_quorum=one`. Throws [IllegalArgumentException] if a part has
    /// another form.
    public static SortedMap<String, String> parseOptions(String text) {
        return SampleOptions.parse(text);
    }

    /// Parses a consistency level; throws [IllegalArgumentException] if there is none of this name.
    public static Consistency level(String words) {
        return switch (LevelChoice.parseLevel(words)) {
            case ParseResult.Value<Consistency>(Consistency level) -> level;
            case ParseResult.Invalid<Consistency>(String message) ->
                    throw new IllegalArgumentException(message);
        };
    }

    /// Throws [IllegalArgumentException] if the options are not valid for this protocol, or if the
    /// seed must decide them.
    public void check(String protocol) {
        if (hasDirectories()
                && (!reshard
                        || transactions
                                .filter(plan ->
                                        !(plan instanceof TransactionPlan)
                                                && !plan.createsDirectories())
                                .isPresent()))
            throw new IllegalArgumentException(
                    "partitioning=directory needs --reshard, and a workload of single requests, transactions or SQL");
        for (String key : FIXED_OPTIONS)
            if (tableOptions().containsKey(key) || claim.containsKey(key))
                throw new IllegalArgumentException(key + " cannot be set: the seed decides it");
        if (transactions.isPresent() && level.isPresent())
            throw new IllegalArgumentException("--workload takes no --level");
        if (claimedIsolation().isPresent() && transactions.isEmpty())
            throw new IllegalArgumentException("a claim of isolation needs --workload");
        claimedLevel();
        SimulatedProtocol simulated = SimulatedProtocol.named(protocol);
        List<String> suitable = suitablePolicies(simulated);
        if (suitable.isEmpty())
            throw new IllegalArgumentException(
                    (reshard ? "--reshard" : "this --workload")
                            + " does not run on "
                            + simulated.title(text(tableOptions()))
                            + "; use the protocol "
                            + TablePolicy.DEFAULT.replication());
        TableSpec sample = simulated.table(suitable.getFirst());
        if (sample.policy().replicas() > SimulationConfig.MAX_NODES)
            throw new IllegalArgumentException(
                    "a simulated cluster has at most "
                            + SimulationConfig.MAX_NODES
                            + " nodes; use fewer replicas");
        asClaimed(sample, protocol);
        Protocols.REGISTRY.alter(sample.policy(), alter).orElseThrow();
    }

    /// The policy without the request for directories, which is no option of the tables.
    private SortedMap<String, String> tableOptions() {
        SortedMap<String, String> options = new TreeMap<>(policy);
        if (hasDirectories()) options.remove("partitioning");
        return options;
    }

    /// The given policy, or else the declared ones, as far as the workload and splits run on them.
    private List<String> suitablePolicies(SimulatedProtocol protocol) {
        List<String> wanted =
                tableOptions().isEmpty() ? protocol.policies() : List.of(text(tableOptions()));
        return wanted.stream().filter(options -> suits(protocol.table(options))).toList();
    }

    private boolean suits(TableSpec table) {
        return (!reshard || table.has(Trait.SPLITS))
                && transactions.map(workload -> workload.suits(table)).orElse(true);
    }

    /// The generated configuration with these overrides.
    public SimulationConfig applyTo(SimulationConfig generated) {
        SimulationConfig drawn = operator.map(chosen -> chosen.adjust(generated)).orElse(generated);
        if (transactions.isPresent()) {
            SimulationConfig with = transactions.get().adjust(drawn.with(tablesOfWorkload(drawn)));
            return hasDirectories() ? with.with(someByRange(with)) : with;
        }
        SimulationConfig with =
                tableOptions().isEmpty() && !reshard ? drawn : drawn.with(tables(drawn));
        if (reshard) with = with.with(someByRange(with));
        return level.isEmpty() ? with : with.with(with.workload().withLevel(level));
    }

    private SortedMap<String, String> choosePolicy(SimulationConfig drawn) {
        List<String> suitable = suitablePolicies(SimulatedProtocol.named(drawn.protocol()));
        return parseOptions(new Randomness(drawn.seed()).stream("policy").pick(suitable));
    }

    private List<TableSpec> tablesOfWorkload(SimulationConfig drawn) {
        boolean orders = SimulatedProtocol.named(drawn.protocol()).has(Trait.ONE_ORDER);
        List<TableSpec> tables = new ArrayList<>();
        for (TableSpec table : transactions.orElseThrow().tables(drawn)) {
            if (isOf(drawn.protocol(), table)) tables.add(table.withOptions(tableOptions()));
            else if (orders && table.isDefault())
                tables.add(table.withPolicy(drawn.protocol(), choosePolicy(drawn)));
            else tables.add(table);
        }
        return tables;
    }

    private static boolean isOf(String protocol, TableSpec table) {
        return table.policy().replication().equals(protocol);
    }

    /// Seeds generate only hashed tables. A table by range begins with one shard.
    private List<TableSpec> someByRange(SimulationConfig drawn) {
        Randomness random = new Randomness(drawn.seed()).stream("partitioning");
        SortedMap<String, String> byRange = parseOptions("partitioning=range,shards=1");
        return drawn.tables().stream()
                .map(table ->
                        table.has(Trait.SPLITS) && (hasDirectories() || random.nextBoolean())
                                ? table.withOptions(byRange)
                                : table)
                .toList();
    }

    private List<TableSpec> tables(SimulationConfig drawn) {
        return drawn.tables().stream()
                .filter(table -> isOf(drawn.protocol(), table))
                .map(table -> table.withPolicy(drawn.protocol(), choosePolicy(drawn)))
                .toList();
    }

    /// The table as the checks see it: with the claimed options, if it has the run's protocol.
    public TableSpec asClaimed(TableSpec table, String protocol) {
        SortedMap<String, String> options = new TreeMap<>(claim);
        options.remove(CONSISTENCY_OPTION);
        options.remove("isolation");
        return isOf(protocol, table) ? table.withOptions(options) : table;
    }

    /// The level that every read must satisfy in addition to its own, if any.
    public Optional<Consistency> claimedLevel() {
        return Optional.ofNullable(claim.get(CONSISTENCY_OPTION)).map(CampaignOverrides::level);
    }

    /// The command-line options; empty if nothing is overridden.
    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        if (!policy.isEmpty()) words.add("--policy " + text(policy));
        level.ifPresent(all -> words.add("--level '" + all + "'"));
        transactions.ifPresent(plan -> words.add(plan.toString()));
        if (!claim.isEmpty()) words.add("--claim '" + text(claim) + "'");
        if (!alter.isEmpty()) words.add("--alter '" + text(alter) + "'");
        if (reshard) words.add("--reshard");
        if (direct) words.add("--direct");
        if (operator.isPresent()) words.add("--operator");
        return String.join(" ", words);
    }

    private static String text(SortedMap<String, String> options) {
        return SampleOptions.format(options, ",");
    }
}
