package io.capstan.cli.security;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands that `user` and `role` have in common.
@Command
abstract class RoleSubcommands {
    static final String FIND_OUT = "`capstan user list` shows the present state";

    private final Terminal terminal;

    RoleSubcommands(Terminal terminal) {
        this.terminal = terminal;
    }

    @Command(
            name = "drop",
            description = "Drops a user or role. Open connections lose its grants.",
            mixinStandardHelpOptions = true)
    int drop(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The user or role.") String name) {
        return change(server, "dropped " + name, new RoleChange.Drop(name, false));
    }

    @Command(
            name = "list",
            description = "Lists users and roles with their grants.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        return server.withClient(
                terminal,
                client -> {
                    List<Role> roles = client.roles().all();
                    (json ? roles.stream().map(RoleSubcommands::json).toList() : lines(roles))
                            .forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    final int change(ServerOptions server, String confirmation, RoleChange... changes) {
        return server.withClient(
                terminal,
                FIND_OUT,
                client -> {
                    client.changeRoles(List.of(changes));
                    terminal.out().println(confirmation);
                    if (Stream.of(changes).noneMatch(RoleChange.Create.class::isInstance))
                        UnreachedNodes.warn(terminal, server);
                    return ExitCode.OK;
                });
    }

    static List<String> lines(List<Role> roles) {
        TextTable table = new TextTable("name", "login", "member of", "grants");
        for (Role role : roles)
            table.row(
                    role.name(),
                    login(role),
                    String.join(", ", role.memberOf()),
                    role.grants().stream().map(Grant::toString).collect(Collectors.joining(", ")));
        return table.lines();
    }

    private static String login(Role role) {
        if (!role.canLogIn()) return "no";
        return role.password().isPresent() ? "password" : "certificate";
    }

    private static String json(Role role) {
        return new JsonObject()
                .put("name", role.name())
                .put("login", login(role))
                .put("member_of", role.memberOf())
                .put("grants", role.grants())
                .toString();
    }
}
