package io.capstan.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.LoginOptions;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.security.TlsContext;
import io.capstan.core.request.ErrorCode;
import io.capstan.server.port.IoErrorText;
import io.capstan.sql.layout.StoredTableNames;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan sql`: runs SQL from the command line, a file, a pipe or an interactive shell.
@Command(
        name = "sql",
        description = "Runs SQL: in a shell, or from -c, -f or standard input.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "In the shell, \\? lists its commands. A script stops at its first error.",
            "Exit codes: 0 ok, 1 failed, 2 outcome unknown, 64 wrong usage.",
            "",
            "capstan sql check [URL] compares indexes and constraints with the rows.",
            "Its exit codes: 0 no problems, 1 problems, 2 not all could be checked."
        })
public final class SqlCommand implements Callable<Integer> {
    private final Terminal terminal;
    private final InputStream standardInput;
    private final boolean onTerminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "0..2",
            paramLabel = "[check] [URL]",
            hideParamSyntax = true,
            description =
                    "postgresql://[USER@]HOST[:PORT][,..][/DATABASE] (default: the SQL ports of"
                            + " --server).")
    private List<String> words = new ArrayList<>();

    private @Nullable String url;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT[,..]",
            description =
                    "Nodes as other commands name them; their default SQL ports are used (default:"
                            + " what CAPSTAN_SERVER names, else the demo's nodes).")
    private @Nullable String server;

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "Run these statements. May be repeated.")
    private List<String> commands = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Run this script; - is standard input.")
    private @Nullable Path file;

    @Option(names = "--csv", description = "Print rows as CSV, with a header line.")
    private boolean csv;

    @Option(names = "--json", description = "Print each row as a JSON object on one line.")
    private boolean json;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            split = ",",
            description = "With check: only these (default: that of the URL, else all).")
    private List<String> databases = new ArrayList<>();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description = "With check: only this table, by any of its names. May be repeated.")
    private List<String> tables = new ArrayList<>();

    @Mixin private LoginOptions login = new LoginOptions();

    public SqlCommand(Terminal terminal) {
        this(terminal, System.in, InteractiveShell.isPossible());
    }

    public SqlCommand(Terminal terminal, InputStream standardInput, boolean onTerminal) {
        this.onTerminal = onTerminal;
        this.terminal = terminal;
        this.standardInput = standardInput;
    }

    @Override
    public Integer call() {
        if (csv && json) throw usage("give either --csv or --json");
        if (file != null && !commands.isEmpty()) throw usage("give either -c or -f");
        boolean checks = words.contains("check");
        List<String> urls = words.stream().filter(word -> !word.equals("check")).toList();
        if (urls.size() > 1) throw usage("give one URL; SQL goes after -c");
        url = urls.isEmpty() ? null : urls.getFirst();
        if (checks && (file != null || !commands.isEmpty()))
            throw usage("check takes neither -c nor -f");
        if (url != null && server != null && tables.isEmpty())
            throw usage("give either a URL or --server");
        if (!checks && !(databases.isEmpty() && tables.isEmpty()))
            throw usage("--database and --table belong to check; name a database in the URL");
        SqlUrl target = target();
        OutputFormat format =
                csv ? OutputFormat.CSV : json ? OutputFormat.JSON : OutputFormat.TABLE;
        if (checks) return check(target, format);
        try (var connection = new ShellConnection(target, loginProperties(target))) {
            return run(new Interpreter(connection, terminal, format), connection);
        } catch (SQLException e) {
            return failed(cannotConnect(target, e));
        } catch (IOException e) {
            String why =
                    e instanceof CharacterCodingException ? "it is not UTF-8" : IoErrorText.of(e);
            return failed((file == null ? "standard input" : file) + " cannot be read: " + why);
        }
    }

    private static String cannotConnect(SqlUrl target, SQLException e) {
        String hint =
                "08001".equals(e.getSQLState())
                        ? "no node answers; start a cluster with ./capstan demo, or give a URL"
                        : e.getMessage();
        return "cannot connect to " + target.hosts() + ": " + TlsContext.explain(e).orElse(hint);
    }

    private int check(SqlUrl target, OutputFormat format) {
        boolean isOneDatabase = !tables.isEmpty() || (url != null && SqlUrl.namesDatabase(url));
        if (databases.isEmpty() && isOneDatabase)
            databases.add(SqlPath.databaseAmong(tables).orElse(target.database()));
        Properties properties = loginProperties(target);
        try {
            return new DatabaseCheck(target, properties, terminal, format)
                    .run(databases, tables.stream().flatMap(this::namesInSql).toList());
        } catch (SQLException e) {
            var _ = failed(cannotConnect(target, e));
        } catch (CapstanException e) {
            var _ = failed("cannot look up the stored table: " + e.getMessage());
        }
        return ExitCode.UNKNOWN;
    }

    /// The SQL port knows no stored tables, and a URL does not tell where the native one is.
    private Stream<String> namesInSql(String table) {
        if (!TableResolver.isStoredNameOfSql(table)) return Stream.of(table);
        if (url != null && server == null) {
            if (table.matches("sql\\.\\w+")) return Stream.of(table);
            throw usage("the SQL port does not know the stored table " + table + "; add --server");
        }
        ClientBuilder builder = CapstanClient.builder().contacts(nodes());
        login.credentials().ifPresent(builder::credentials);
        try (CapstanClient client = builder.build()) {
            var resolver = new TableResolver(client);
            // In SQL, sql.shop is a table of the schema sql.
            if (!resolver.pathsOf(table).isEmpty()) return Stream.of(table);
            List<String> paths = resolver.sqlPaths(table);
            if (paths.contains(table) && StoredTableNames.databaseOf(table).isPresent())
                throw CapstanException.refused(
                        ErrorCode.UNKNOWN_TABLE,
                        table
                                + " holds no SQL table that you may look up; give"
                                + " DATABASE/SCHEMA/TABLE");
            return paths.stream();
        }
    }

    private int run(Interpreter interpreter, ShellConnection connection) throws IOException {
        var input = new BufferedReader(new InputStreamReader(standardInput, UTF_8.newDecoder()));
        if (!commands.isEmpty()) return runCommands(interpreter, input);
        if (file == null && onTerminal)
            return new InteractiveShell(interpreter, connection, terminal).run();
        if (file == null || file.toString().equals("-"))
            return interpreter.runScript(new Script("<stdin>", input));
        return interpreter.runFile(file);
    }

    private int runCommands(Interpreter interpreter, BufferedReader copyData) throws IOException {
        for (String command : commands) {
            int code = interpreter.runScript(Script.ofText(command, LineSource.of(copyData)));
            if (code != ExitCode.OK) return code;
        }
        return ExitCode.OK;
    }

    private Properties loginProperties(SqlUrl target) {
        if (url != null
                && login.folder().isPresent()
                && url.matches(".*(//[^/]*:[^/]*@|[?&]password=).*"))
            throw usage(
                    "process lists show a password in the URL; use --password-file or"
                            + " CAPSTAN_PASSWORD");
        boolean namesUser = url != null && url.matches("[^?]*@.*");
        return login.credentials(namesUser ? Optional.of(target.user()) : Optional.empty())
                .map(credentials ->
                        ShellSocketFactory.properties(login.folder().orElseThrow(), credentials))
                .orElseGet(Properties::new);
    }

    private SqlUrl target() {
        try {
            return url != null ? SqlUrl.parse(url) : SqlUrl.ofNodes(nodes());
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private List<Address> nodes() {
        String nodes = server != null ? server : System.getenv("CAPSTAN_SERVER");
        try {
            return nodes == null || nodes.isBlank() ? ServerOptions.DEMO : Address.parseAll(nodes);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private int failed(String why) {
        terminal.err().println("capstan sql: " + why);
        return ExitCode.FAILED;
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
