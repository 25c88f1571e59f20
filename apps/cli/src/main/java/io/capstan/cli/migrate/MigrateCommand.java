package io.capstan.cli.migrate;

import io.capstan.cli.common.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan migrate`: one subcommand for each database that can be moved here.
@Command(
        name = "migrate",
        description = "Moves the data of a running database here.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "SOURCE")
public final class MigrateCommand implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new MigrateCommand())
                .addSubcommand(new MigrateEtcdCommand(terminal))
                .addSubcommand(new MigratePostgresCommand(terminal))
                .addSubcommand(new MigrateZooKeeperCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "the source is missing: etcd, postgres or zookeeper");
    }
}
