package io.capstan.sim.swarm;

import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.FaultKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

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
public record CampaignOverrides(
        SortedMap<String, String> policy,
        Optional<Consistency> level,
        SortedMap<String, String> claim,
        Optional<WorkloadPlan> transactions,
        SortedMap<String, String> alter,
        boolean reshard,
        boolean direct) {
    /// Overrides nothing.
    public static final CampaignOverrides NONE =
            new CampaignOverrides(
                    new TreeMap<>(),
                    Optional.empty(),
                    new TreeMap<>(),
                    Optional.empty(),
                    new TreeMap<>(),
                    false,
                    false);

    /// Every policy that quorum tables can get, as options.
    public static final List<String> GENERATED_POLICIES = TablePolicyGenerator.allPolicies();

    private static final String CONSISTENCY_OPTION = "consistency";

    private static final List<String> FIXED_OPTIONS =
            List.of("partitioning", "replicas", "replication", "shards");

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
                false);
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
                policy, level, parseOptions(options), transactions, alter, reshard, direct);
    }

    /// The same overrides, with tables that are altered to these options and back.
    public CampaignOverrides withAlter(String options) {
        return new CampaignOverrides(
                policy, level, claim, transactions, parseOptions(options), reshard, direct);
    }

    /// The same overrides, with or without splits and merges.
    public CampaignOverrides withReshard(boolean isOn) {
        return new CampaignOverrides(policy, level, claim, transactions, alter, isOn, direct);
    }

    /// The same overrides, with or without clients that go straight to leaders.
    public CampaignOverrides withDirect(boolean isOn) {
        return new CampaignOverrides(policy, level, claim, transactions, alter, reshard, isOn);
    }

    /// The same overrides, with every read at this level.
    public CampaignOverrides withLevel(Consistency all) {
        return new CampaignOverrides(
                policy, Optional.of(all), claim, transactions, alter, reshard, direct);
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
                policy, level, claim, Optional.of(workload), alter, reshard, direct);
    }

    /// Whether the policy is `partitioning=directory`: all tables with a log are directory tables,
    /// and their partitions move.
    public boolean hasDirectories() {
        return DirectoryOptions.namesDirectory(policy);
    }

    /// Whether the workload allows faults of this kind.
    public boolean tolerates(FaultKind kind) {
        return transactions.map(workload -> workload.tolerates(kind)).orElse(true);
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
        SortedMap<String, String> options = new TreeMap<>();
        if (text.isBlank()) return options;
        for (String part : text.split(",", -1)) {
            int sign = part.indexOf('=');
            if (sign < 1)
                throw new IllegalArgumentException("'" + part + "' is not of the form key=value");
            options.put(part.substring(0, sign).strip(), part.substring(sign + 1).strip());
        }
        return options;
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
                        || policy.size() > 1
                        || transactions
                                .filter(plan ->
                                        !(plan instanceof TransactionPlan)
                                                && !plan.createsDirectories())
                                .isPresent()))
            throw new IllegalArgumentException(
                    "partitioning=directory needs --reshard, no further option, and a workload of single requests, transactions or SQL");
        SortedMap<String, String> options = hasDirectories() ? new TreeMap<>() : policy;
        for (String key : FIXED_OPTIONS)
            if (options.containsKey(key) || claim.containsKey(key))
                throw new IllegalArgumentException(key + " cannot be set: the seed decides it");
        if (transactions.isPresent()
                && (!protocol.equals("raft") || level.isPresent() || !options.isEmpty()))
            throw new IllegalArgumentException(
                    "--workload needs the protocol raft, and takes neither --level nor --policy");
        if (reshard && !protocol.equals("raft"))
            throw new IllegalArgumentException("--reshard needs the protocol raft");
        if (claimedIsolation().isPresent() && transactions.isEmpty())
            throw new IllegalArgumentException("a claim of isolation needs --workload");
        claimedLevel();
        TableSpec sample = new TableSpec("t", 1, 3).withPolicy(protocol, options);
        asClaimed(sample);
        AlterRules.apply(sample.policy(), alter).orElseThrow();
    }

    /// The generated configuration with these overrides.
    public SimulationConfig applyTo(SimulationConfig drawn) {
        if (transactions.isPresent()) {
            SimulationConfig with = drawn.with(transactions.get().tables(drawn));
            return hasDirectories() ? with.with(someByRange(with)) : with;
        }
        SimulationConfig with =
                policy.isEmpty() || hasDirectories() ? drawn : drawn.with(tables(drawn));
        if (reshard) with = with.with(someByRange(with));
        return level.isEmpty() ? with : with.with(with.workload().withLevel(level));
    }

    /// Seeds generate only hashed tables. A table by range begins with one shard.
    private List<TableSpec> someByRange(SimulationConfig drawn) {
        Randomness random = new Randomness(drawn.seed()).stream("partitioning");
        SortedMap<String, String> byRange = parseOptions("partitioning=range,shards=1");
        return drawn.tables().stream()
                .map(table ->
                        table.policy().quorum().isEmpty()
                                        && (hasDirectories() || random.nextBoolean())
                                ? table.withOptions(byRange)
                                : table)
                .toList();
    }

    private List<TableSpec> tables(SimulationConfig drawn) {
        return drawn.tables().stream()
                .filter(table -> table.policy().replication().equals(drawn.protocol()))
                .map(table -> table.withPolicy(drawn.protocol(), policy))
                .toList();
    }

    /// The table with the claimed options, as the checks see it.
    public TableSpec asClaimed(TableSpec table) {
        SortedMap<String, String> options = new TreeMap<>(claim);
        options.remove(CONSISTENCY_OPTION);
        return table.policy().quorum().isEmpty() ? table : table.withOptions(options);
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
        return String.join(" ", words);
    }

    private static String text(SortedMap<String, String> options) {
        return options.entrySet().stream()
                .map(option -> option.getKey() + "=" + option.getValue())
                .collect(Collectors.joining(","));
    }
}
