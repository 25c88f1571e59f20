package io.capstan.cli.common;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.security.Credentials;
import io.capstan.core.ShellWords;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Which cluster a command speaks to, for how long, and how its failures end the command.
public final class ServerOptions {
    /// The nodes of a demo on its default ports.
    public static final List<Address> DEMO =
            IntStream.range(0, 3)
                    .mapToObj(i -> new Address("127.0.0.1", LocalPorts.NATIVE + i))
                    .toList();

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofHours(1);

    /// Commands that read or move any number of rows. Their deadline applies to each request.
    private static final List<String> UNBOUNDED =
            List.of(
                    "import",
                    "export",
                    "capstan feed",
                    "sink create",
                    "migrate zookeeper",
                    "scan",
                    "backup create",
                    "restore",
                    "restore-table",
                    "schedule run",
                    "table alter",
                    "shard verify",
                    "capstan top",
                    "bench kv",
                    "bench rate",
                    "kv txn",
                    "saga run",
                    "saga list",
                    "saga show",
                    "saga resume",
                    "saga compensate",
                    "txn list",
                    "txn show",
                    "shard move",
                    "node drain",
                    "node replace",
                    "node remove");

    /// The commands whose requests yield to others on a busy node.
    private static final List<String> BACKGROUND =
            List.of("import", "export", "backup create", "restore");

    /// Names the cluster for all commands of a shell.
    private static final String VARIABLE = "CAPSTAN_SERVER";

    private static final String DIRECT_VARIABLE = "CAPSTAN_DIRECT";

    private static final int PROBE_MILLIS = 200;
    private static final String START_HINT =
            "; start a cluster with ./capstan demo, or name a node with --server";

    /// The timeout for each part of a catalog that is known to have no leader; half of it is for
    /// the linearizable attempt.
    private static final Duration LEADERLESS_TIMEOUT = Duration.ofSeconds(3);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT[,..]",
            description =
                    "Some of the cluster's nodes (default: what CAPSTAN_SERVER names, else"
                            + " 127.0.0.1:7400, 7401 and 7402).")
    private String server = Objects.requireNonNullElse(System.getenv(VARIABLE), "").strip();

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description =
                    "How long the command may take, in seconds or as 250ms (default:"
                            + " ${DEFAULT-VALUE}); where it goes over many rows, each request.")
    private String deadline = "10";

    @Option(
            names = "--direct",
            paramLabel = "on|off",
            description =
                    "Whether requests may go past these nodes, straight to a shard's leader"
                            + " (default: CAPSTAN_DIRECT, else on).")
    private String direct = LoginOptions.variable(DIRECT_VARIABLE).orElse("on");

    @Mixin private LoginOptions login = new LoginOptions();

    /// When the command first asked for a share of its deadline.
    private OptionalLong startNanos = OptionalLong.empty();

    private List<String> silentContacts = List.of();
    private boolean catalogHasNoLeader;

    /// Whether `--server` was given.
    public boolean isSpecified() {
        return !server.isEmpty();
    }

    public List<Address> addresses() {
        if (server.isEmpty()) return DEMO;
        try {
            return Address.parseAll(server);
        } catch (IllegalArgumentException e) {
            throw usage(
                    (server.equals(System.getenv(VARIABLE)) ? VARIABLE : "--server")
                            + ": "
                            + e.getMessage());
        }
    }

    /// Parses a duration; a number without a unit means seconds.
    public static ParseResult<Duration> time(String text) {
        return Durations.parse(text.matches("\\d+") ? text + "s" : text);
    }

    /// The given options that lead to the cluster, each after a space, for a command that this one
    /// advises.
    public String asArguments() {
        var given = mixee.commandLine().getParseResult();
        return Stream.of("--server", "--certs", "--user", "--password-file")
                .filter(given::hasMatchedOption)
                .map(name ->
                        " "
                                + name
                                + " "
                                + ShellWords.quote(
                                        given.matchedOption(name).stringValues().getLast()))
                .collect(Collectors.joining());
    }

    /// A usage error of the command that these options belong to.
    public ParameterException usage(String problem) {
        return new ParameterException(mixee.commandLine(), problem);
    }

    /// The timeout of a request.
    public Duration requestTimeout() {
        if (time(deadline) instanceof ParseResult.Value<Duration>(Duration time)
                && time.compareTo(SHORTEST) >= 0
                && time.compareTo(LONGEST) <= 0) return time;
        throw usage("--deadline takes 1ms to 1h, or a number of seconds, not " + deadline);
    }

    /// How long each round of requests to the admin ports may take. A command needs two of them,
    /// and the rest of its deadline for the catalog.
    public Duration adminTimeout() {
        if (startNanos.isEmpty()) startNanos = OptionalLong.of(System.nanoTime());
        return requestTimeout().dividedBy(3);
    }

    /// These contacts have just failed to answer, so the command spends no more time on them,
    /// unless it has no others.
    public void skipContacts(List<String> addresses) {
        silentContacts = List.copyOf(addresses);
    }

    /// No node has just reported a leader of the system group, so the command hardly waits for one.
    public void expectCatalogWithoutLeader() {
        catalogHasNoLeader = true;
    }

    private List<Address> remainingContacts() {
        List<Address> left =
                addresses().stream()
                        .filter(each -> !silentContacts.contains(each.toString()))
                        .toList();
        return left.isEmpty() ? addresses() : left;
    }

    private Duration remainingTime() {
        if (startNanos.isEmpty()) return requestTimeout();
        Duration left = requestTimeout().minusNanos(System.nanoTime() - startNanos.getAsLong());
        return Collections.max(List.of(left, adminTimeout(), SHORTEST));
    }

    /// Opens another client session; the caller closes it.
    public CapstanClient client() {
        return builder(addresses()).build();
    }

    /// The same for requests that concern this node itself.
    public CapstanClient clientOf(Address node) {
        return builder(List.of(node)).direct(false).build();
    }

    /// Empty for an insecure cluster.
    public Optional<Credentials> credentials() {
        return login.credentials();
    }

    public Optional<Path> certificates() {
        return login.folder();
    }

    private ClientBuilder builder(List<Address> contacts) {
        ClientBuilder builder =
                CapstanClient.builder().contacts(contacts).deadline(requestTimeout());
        credentials().ifPresent(builder::credentials);
        return builder.direct(isDirect());
    }

    private boolean isDirect() {
        if (direct.equals("on") || direct.equals("off")) return direct.equals("on");
        throw usage("--direct and " + DIRECT_VARIABLE + " take on or off, not " + direct);
    }

    /// The deadline of a command that does one thing holds for all that it needs: first contact,
    /// the table, the request itself.
    private CapstanClient clientForCommand() {
        ClientBuilder builder = builder(remainingContacts());
        if (BACKGROUND.stream().anyMatch(mixee.qualifiedName()::endsWith)) builder.background();
        boolean bounded = UNBOUNDED.stream().noneMatch(mixee.qualifiedName()::endsWith);
        return (bounded ? builder.totalDeadline(remainingTime()) : builder).build();
    }

    /// Runs `action` with a client, and closes it. A refusal returns exit code 1, an unknown
    /// outcome 2, each with one line that says what happened.
    public int withClient(Terminal terminal, ToIntFunction<CapstanClient> action) {
        return withClient(terminal, "", action);
    }

    /// Like [#withClient]. `findOut`: how people can find out the result if the outcome is unknown.
    public int withClient(Terminal terminal, String findOut, ToIntFunction<CapstanClient> action) {
        if (server.isEmpty() && !hasExplicitDeadline() && noneListening(addresses())) {
            terminal.err()
                    .println(
                            mixee.qualifiedName()
                                    + ": no node is listening at "
                                    + addresses()
                                    + START_HINT);
            return ExitCode.FAILED;
        }
        try (CapstanClient client = clientForCommand()) {
            return action.applyAsInt(client);
        } catch (CapstanException failed) {
            terminal.err()
                    .println(
                            mixee.qualifiedName()
                                    + ": "
                                    + failed.getMessage()
                                    + hint(failed, findOut));
            return failed.isUnknown() ? ExitCode.UNKNOWN : ExitCode.FAILED;
        }
    }

    /// Like [#withClient], also with the latest catalog. Without a majority, the catalog is what
    /// one node knows, and that is reported: people often inspect a cluster when nodes are down.
    public int withCatalog(
            Terminal terminal, ToIntBiFunction<CapstanClient, ClusterCatalog> action) {
        Duration time =
                catalogHasNoLeader
                        ? Collections.min(List.of(remainingTime(), LEADERLESS_TIMEOUT))
                        : remainingTime();
        ReadOptions readOptions =
                ReadOptions.at(Consistency.LINEARIZABLE)
                        .orElse(Consistency.EVENTUAL)
                        .withDeadline(time);
        return withClient(
                terminal,
                client -> {
                    ClusterCatalog catalog = client.catalog(readOptions);
                    int code = action.applyAsInt(client, catalog);
                    terminal.out().flush();
                    if (catalog.isFallback())
                        terminal.err()
                                .println(
                                        mixee.qualifiedName()
                                                + ": the catalog has no majority; this is what one"
                                                + " node knows of the cluster. The system group keeps that catalog. If the others are lost for good, see capstan recover --help");
                    return code;
                });
    }

    /// Whether `--deadline` was given. Without it, a missing cluster is reported at once instead of
    /// waited for.
    private boolean hasExplicitDeadline() {
        return mixee.commandLine().getParseResult().hasMatchedOption("--deadline");
    }

    /// Whether every address refuses connections.
    public static boolean noneListening(List<Address> addresses) {
        for (Address address : addresses) {
            try (Socket probe = new Socket()) {
                probe.connect(new InetSocketAddress(address.host(), address.port()), PROBE_MILLIS);
                return false;
            } catch (SocketTimeoutException farOrBusy) {
                return false;
            } catch (IOException refused) {
                // Try the next address.
            }
        }
        return true;
    }

    /// Without `--server`, the user may not have started a cluster yet.
    private String hint(CapstanException failed, String findOut) {
        if (failed.isUnknown() && !findOut.isEmpty()) return "; " + findOut;
        boolean noTable = failed.is(ErrorCode.UNKNOWN_TABLE);
        if (noTable && failed.refusal().orElseThrow().reason() != Refusal.Reason.MISSPELLED)
            return "; `capstan table create NAME` makes one";
        boolean alone = server.isEmpty() && failed.is(ErrorCode.NO_ANSWER);
        return alone ? START_HINT : "";
    }
}
