package io.capstan.cli.verify;

import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.cli.common.IsolationConverter;
import io.capstan.cli.table.PolicyFlags;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.transaction.Isolation;
import io.capstan.node.Protocols;
import io.capstan.recording.judge.ExpectedGuarantees;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.live.CardLoad;
import io.capstan.verify.live.LiveWorkload;
import io.capstan.verify.live.SingleKeyLoad;
import io.capstan.verify.live.TransactionLoad;
import io.capstan.verify.live.WireTable;
import io.capstan.verify.live.wire.Frontend;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.OperationMix;
import io.capstan.verify.transaction.TransactionCheck;
import io.capstan.verify.transaction.TransactionWorkload;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of `capstan verify`: nodes, table, clients, faults, and the guarantees to check.
final class VerifyOptions {
    /// How long the cluster may take after the faults until it serves every client.
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);

    private static final String USUAL_FAULTS = "kill,pause,restart,partition";
    private static final String USUAL_SERVICE_BOUND = "15s";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    private final PolicyFlags policyFlags = new PolicyFlags();

    @Mixin private ThroughOptions through = new ThroughOptions();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes, 1 to 9 (default: 3, or as many as the protocol needs).")
    private @Nullable Integer nodes;

    @Option(
            names = "--table-policy",
            paramLabel = "KEY=VALUE[,..]",
            description =
                    "The table's policy in one option, instead of the separate options above.")
    private String tablePolicy = "";

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description =
                    "register: few keys; kv: many keys, with deletes; bank, list-append:"
                            + " transactions (default: ${DEFAULT-VALUE}).")
    private String workload = "kv";

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            converter = IsolationConverter.class,
            description =
                    "For transactions: serializable (default), snapshot or read-committed (default in SQL).")
    private @Nullable Isolation isolation;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description =
                    "kill, pause, restart, partition, slow, disk, clock; all; none (default: "
                            + USUAL_FAULTS
                            + "). With --hosts: drop-node, drop-link, drop-direction,"
                            + " drop-connection, drop-large, power-cut, damage (default: all).")
    private @Nullable String faults;

    @Option(
            names = "--hosts",
            description =
                    "Give each node its own network namespace and file system, and judge its time"
                            + " without service under lasting faults. Needs Linux and root.")
    private boolean hosts;

    @Option(
            names = "--serve-within",
            paramLabel = "TIME",
            description =
                    "With --hosts: how long a node that reaches a majority may be without service."
                            + " A fault lasts 5s longer (default: "
                            + USUAL_SERVICE_BOUND
                            + ").")
    private @Nullable String serveWithin;

    @Option(
            names = "--leader-for",
            paramLabel = "TIME",
            description =
                    "Apply every fault to the leader, for this long (default: random targets and"
                            + " durations).")
    private String leaderFor = "";

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description =
                    "How long to inject faults; with --hosts, at least until each has occurred"
                            + " (default: ${DEFAULT-VALUE}).")
    private String duration = "60s";

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed for faults and operations (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(
            names = "--claim",
            paramLabel = "LEVEL",
            description =
                    "Check this consistency or isolation level (default: the one that clients"
                            + " use). A stronger level shows what the table does not guarantee. So does"
                            + " 'available' with --through: every node serves every request.")
    private String claim = "";

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of clients (default: ${DEFAULT-VALUE}).")
    private int clients = 8;

    /// The options for the table's policy, to be mixed into the command.
    PolicyFlags policyFlags() {
        return policyFlags;
    }

    /// The workload of the clients, with the guarantees to check on a table with this policy.
    LiveWorkload workload(RunSettings settings) {
        TablePolicy policy = settings.policy();
        Isolation usual =
                through.frontend().isPresent()
                        ? FrontendCard.SQL_ISOLATION
                        : Isolation.SERIALIZABLE;
        Optional<TransactionWorkload> transactions =
                TransactionWorkload.named(workload, Objects.requireNonNullElse(isolation, usual));
        if (transactions.isPresent()) return transactionLoad(transactions.get(), policy);
        OperationMix mix =
                OperationMix.fromLabel(workload)
                        .orElseThrow(() ->
                                usageError(
                                        "--workload takes "
                                                + String.join(", ", OperationMix.labels())
                                                + ", bank or list-append, not "
                                                + workload));
        if (isolation != null) throw usageError("--isolation needs --workload bank or list-append");
        Optional<WireTable> table = wireTable(claim);
        if (table.isPresent()) return new CardLoad(table.get(), mix, settings.faults());
        return new SingleKeyLoad(
                mix, value(ExpectedGuarantees.of(Protocols.REGISTRY, policy, claim)));
    }

    private LiveWorkload transactionLoad(TransactionWorkload transactions, TablePolicy policy) {
        if (through.frontend().filter(its -> its != Frontend.SQL).isPresent())
            throw usageError(
                    "--workload "
                            + workload
                            + " needs transactions of several steps; use --through sql, or --workload kv");
        if (!policy.has(Trait.TRANSACTIONS))
            throw usageError(
                    "this "
                            + policy.replication()
                            + " table has no transactions; use --replication "
                            + TablePolicy.DEFAULT.replication()
                            + ", or --workload kv");
        IsolationLevel level =
                claim.isEmpty()
                        ? transactions.expectedLevel()
                        : IsolationLevel.named(claim)
                                .orElseThrow(() ->
                                        usageError(
                                                "--claim takes "
                                                        + IsolationLevel.labels()
                                                        + ", not "
                                                        + claim));
        return new TransactionLoad(new TransactionCheck(transactions, level), wireTable(""));
    }

    private Optional<WireTable> wireTable(String claimed) {
        try {
            return through.table(givenPolicy(), nodes(givenPolicy()), claimed);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    boolean namesProtocol() {
        return through.frontend().isPresent();
    }

    String guaranteeCard(TablePolicy policy) {
        return GuaranteeCard.format(
                RunHistory.TABLE,
                value(ExpectedGuarantees.of(Protocols.REGISTRY, policy, "")).table());
    }

    /// The settings of the run; `notes` receives notices about the table's policy.
    RunSettings settings(Consumer<String> notes) {
        try {
            RunSettings settings =
                    new RunSettings(
                            nodes(givenPolicy()),
                            policy(notes),
                            FaultKind.parse(
                                    Objects.requireNonNullElse(
                                            faults, hosts ? "all" : USUAL_FAULTS),
                                    hosts),
                            leaderFor.isEmpty()
                                    ? Optional.empty()
                                    : Optional.of(value(Durations.parse(leaderFor))),
                            value(Durations.parse(duration)),
                            seed,
                            clients,
                            RECOVERY_TIMEOUT,
                            serviceBound());
            settings.validate();
            return settings;
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    Optional<Duration> serviceBound() {
        if (hosts)
            return Optional.of(
                    value(
                            Durations.parse(
                                    Objects.requireNonNullElse(serveWithin, USUAL_SERVICE_BOUND))));
        if (serveWithin != null) throw usageError("--serve-within needs --hosts");
        return Optional.empty();
    }

    private int nodes(Map<String, String> policy) {
        return nodes != null ? nodes : usualReplicas(policy);
    }

    private static int usualReplicas(Map<String, String> policy) {
        return Protocols.REGISTRY
                .named(policy.getOrDefault("replication", ""))
                .map(ProtocolRules::defaultReplicas)
                .orElse(TablePolicy.DEFAULT.replicas());
    }

    private SortedMap<String, String> givenPolicy() {
        SortedMap<String, String> given = new TreeMap<>(policyFlags.given());
        for (String option : tablePolicy.isEmpty() ? new String[0] : tablePolicy.split(",", -1)) {
            int equals = option.indexOf('=');
            if (equals < 0) throw usageError("--table-policy takes KEY=VALUE,.., not " + option);
            given.put(option.substring(0, equals).strip(), option.substring(equals + 1).strip());
        }
        return given;
    }

    private TablePolicy policy(Consumer<String> notes) {
        SortedMap<String, String> given = givenPolicy();
        given.putIfAbsent("shards", "3");
        // Front ends choose the rule themselves.
        if (namesProtocol()
                && Protocols.REGISTRY.withOption("conflict").stream()
                        .anyMatch(rules -> rules.name().equals(given.get("replication"))))
            given.putIfAbsent("conflict", "lww");
        given.putIfAbsent(
                "replicas", Integer.toString(Math.min(usualReplicas(given), nodes(given))));
        return switch (Protocols.REGISTRY.parse(given)) {
            case PolicyCheck.Refused refused -> throw usageError(refused.toString());
            case PolicyCheck.Accepted accepted -> {
                accepted.notices().forEach(notice -> notes.accept("note: " + notice));
                yield accepted.policy();
            }
        };
    }

    private <T> T value(ParseResult<T> parsed) {
        return switch (parsed) {
            case ParseResult.Value<T>(T value) -> value;
            case ParseResult.Invalid<T>(String message) -> throw usageError(message);
        };
    }

    private ParameterException usageError(String message) {
        return new ParameterException(mixee.commandLine(), message);
    }
}
