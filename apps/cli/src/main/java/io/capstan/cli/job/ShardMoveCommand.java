package io.capstan.cli.job;

import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan shard move`: starts the job that moves one replica, or the leadership.
@Command(
        name = "move",
        description = "Moves a replica of a shard, or its leadership, to another node.",
        mixinStandardHelpOptions = true,
        footer = {"", WaitOptions.EXIT_CODES})
public final class ShardMoveCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private WaitOptions waiting = new WaitOptions();

    @Parameters(paramLabel = "SHARD", description = "The shard, such as s7.")
    private String shard = "";

    @Option(
            names = "--from",
            paramLabel = "NODE",
            description = "The node that gives up its replica.")
    private String from = "";

    @Option(names = "--leader", description = "Move only the leadership, instead of --from.")
    private boolean leader;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "NODE",
            description = "The node that gets it.")
    private String to = "";

    public ShardMoveCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (leader != from.isEmpty()) throw server.usage("name either --from NODE or --leader");
        if (!shard.matches("s?\\d{1,18}"))
            throw server.usage(
                    "'" + shard + "' is not a shard; write s7, as capstan shard list does");
        ShardId id = new ShardId(Long.parseLong(shard.replace("s", "")));
        return server.withClient(
                terminal,
                "see capstan job list",
                client -> {
                    NodeId target = client.node(to).id();
                    return waiting.run(
                            client,
                            terminal,
                            leader
                                    ? new AdminOperation.MoveLeader(id, target)
                                    : new AdminOperation.MoveReplica(
                                            id, client.node(from).id(), target));
                });
    }
}
