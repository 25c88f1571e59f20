package io.capstan.cli.security;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import io.capstan.cql.row.Storage;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.sql.access.GrantsByName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan grant` and `capstan revoke`. Both print what the user or role has afterwards.
@Command(mixinStandardHelpOptions = true)
public final class GrantCommand implements Callable<Integer> {
    private final Terminal terminal;
    private final boolean grants;

    @Mixin private ServerOptions server = new ServerOptions();

    @Parameters(
            split = ",",
            paramLabel = "PRIVILEGE",
            description = "read, write, create or administer.")
    private List<Privilege> privileges = new ArrayList<>();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description =
                    "A table, or DATABASE/SCHEMA/TABLE for SQL. A final * stands for any rest.")
    private String tables = "";

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Only the keys that begin with this.")
    private @Nullable String prefix;

    @Option(
            names = "--role",
            paramLabel = "NAME",
            description = "Membership in this role, instead of privileges.")
    private String role = "";

    @Option(
            names = {"--to", "--from"},
            required = true,
            paramLabel = "NAME",
            description = "The user or role to change.")
    private String holder = "";

    private GrantCommand(Terminal terminal, boolean grants) {
        this.terminal = terminal;
        this.grants = grants;
    }

    public static CommandLine granting(Terminal terminal) {
        return new GrantCommand(terminal, true)
                .describedAs("Gives privileges or a role to a user or role.");
    }

    public static CommandLine revoking(Terminal terminal) {
        return new GrantCommand(terminal, false)
                .describedAs("Takes privileges or a role from a user or role.");
    }

    private CommandLine describedAs(String description) {
        CommandLine command = new CommandLine(this);
        command.getCommandSpec().usageMessage().description(description);
        return command;
    }

    @Override
    public Integer call() {
        var _ = changes(); // A wrong usage shows without a cluster.

        return server.withClient(
                terminal,
                RoleSubcommands.FIND_OUT,
                client -> {
                    tables = new TableResolver(client).grantedName(tables);
                    client.changeRoles(changes());
                    if (grants
                            && tables.matches("[^*]+")
                            && !tables.equals(Grant.MONITORING.tables()))
                        terminal.err().println("note: " + GrantsByName.consequence(tables));
                    printResult(client);
                    noteOfAbsence(client)
                            .ifPresent(note -> terminal.err().println("note: " + note));
                    if (!grants) UnreachedNodes.warn(terminal, server);
                    return ExitCode.OK;
                });
    }

    /// Nobody should believe that a name means a table if it does not.
    private Optional<String> noteOfAbsence(CapstanClient client) {
        if (!tables.matches("[^*]+")) return Optional.empty();
        var resolver = new TableResolver(client);
        var absent = Optional.of("there is no table " + tables + " at present");
        try {
            Optional<SqlPath> path = SqlPath.parse(tables);
            if (path.isPresent()) return absent.filter(_ -> !resolver.exists(path.get()));
            if (tables.matches("cql(\\.\\w+){2}\\.i?\\p{XDigit}{8}"))
                return Optional.of(
                        tables + " is a stored table; CQL goes by grants on cql.KEYSPACE.TABLE");
            if (client.tables().stream().anyMatch(each -> TableResolver.holds(each.name(), tables)))
                return Optional.empty();
            if (tables.startsWith(TableDefinition.PREFIX) || tables.startsWith(Storage.PREFIX))
                return absent;
            return Optional.of(
                    "no key-value table is named "
                            + tables
                            + " at present; "
                            + hintAtSql(resolver.pathsOf(tables)));
        } catch (CapstanException failure) {
            return Optional.of(
                    "cannot tell whether " + tables + " exists: " + failure.getMessage());
        }
    }

    private String hintAtSql(List<String> paths) {
        return paths.isEmpty()
                ? "a SQL table is named like capstan/public/orders"
                : "nothing has changed for SQL's table, which is named "
                        + String.join(" or ", paths);
    }

    private void printResult(CapstanClient client) {
        try {
            RoleSubcommands.lines(client.roles().withInherited(holder))
                    .forEach(terminal.out()::println);
        } catch (CapstanException _) {
            // Administrators can revoke their own right to see it.
            terminal.out().println("changed " + holder);
        }
    }

    private List<RoleChange> changes() {
        if (!role.isEmpty() && privileges.isEmpty() && tables.isEmpty() && prefix == null)
            return List.of(
                    grants
                            ? new RoleChange.AddMembership(holder, role)
                            : new RoleChange.RemoveMembership(holder, role));
        if (!role.isEmpty() || privileges.isEmpty() || tables.isEmpty())
            throw server.usage("give either privileges and --table, or --role");
        if ("".equals(prefix))
            throw server.usage("--prefix is empty; leave it out to mean all keys");
        Bytes keys = prefix == null ? Bytes.EMPTY : Bytes.utf8(prefix);
        return privileges.stream()
                .map(privilege -> new Grant(privilege, tables, keys))
                .<RoleChange>map(grant ->
                        grants
                                ? new RoleChange.AddGrant(holder, grant)
                                : new RoleChange.RemoveGrant(holder, grant))
                .toList();
    }
}
