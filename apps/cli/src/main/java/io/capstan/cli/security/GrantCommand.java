package io.capstan.cli.security;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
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
                    tables = new TableResolver(client).sqlPath(tables);
                    if (tables.matches("[^/*]+")
                            && client.tables().stream()
                                    .noneMatch(table -> TableResolver.holds(table.name(), tables)))
                        terminal.err().println(noteOfAbsence());
                    if (grants
                            && tables.matches("[^*]+")
                            && !tables.equals(Grant.MONITORING.tables()))
                        terminal.err().println("note: " + GrantsByName.consequence(tables));
                    client.changeRoles(changes());
                    printResult(client);
                    if (!grants) UnreachedNodes.warn(terminal, server);
                    return ExitCode.OK;
                });
    }

    private String noteOfAbsence() {
        if (tables.startsWith(TableDefinition.PREFIX) || tables.startsWith(Storage.PREFIX))
            return "note: there is no table " + tables + " at present";
        return "note: no key-value table is named "
                + tables
                + " at present; a SQL table is named like capstan/public/"
                + tables;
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
