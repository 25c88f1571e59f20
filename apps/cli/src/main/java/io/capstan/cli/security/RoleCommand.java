package io.capstan.cli.security;

import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.core.access.RoleChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `capstan role`: manages sets of grants that several users share.
@Command(
        name = "role",
        description = "Manages the roles of a secure cluster.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class RoleCommand extends RoleSubcommands {
    public RoleCommand(Terminal terminal) {
        super(terminal);
    }

    @Command(
            name = "create",
            description = "Creates a role, which cannot log in.",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The new role.") String name) {
        return change(server, "created role " + name, new RoleChange.Create(name, false));
    }
}
