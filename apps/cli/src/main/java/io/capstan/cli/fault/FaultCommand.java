package io.capstan.cli.fault;

import io.capstan.cli.common.Terminal;
import io.capstan.console.fault.FaultRequest;
import io.capstan.console.fault.FaultRequest.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan fault`: the faults of the console's lab, for scripts and test suites.
@Command(
        name = "fault",
        description = "Cuts, delays, stops and heals the nodes of a demo, to test an application.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Each command returns when its change has taken effect. Faults add up.",
            "Other clusters than a demo need --faults-allowed on every node."
        })
public final class FaultCommand implements Runnable {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    public FaultCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    static final class Targets {
        @Parameters(
                arity = "1..*",
                split = ",",
                hideParamSyntax = true,
                paramLabel = "NODE|REGION...",
                description = "Nodes such as n1, or regions such as eu.")
        private List<String> names = new ArrayList<>();

        @Option(
                names = "--for",
                paramLabel = "TIME",
                description = "All faults end so long after this command, up to 1h (default: 1m).")
        private @Nullable String duration;
    }

    static final class OtherSide {
        @Option(
                names = "--from",
                split = ",",
                paramLabel = "NODE|REGION",
                description = "The other end of the links (default: all other nodes).")
        private @Nullable List<String> names;
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "name a command: status, url, cut, delay, stop, pause, start or heal");
    }

    @Command(
            name = "status",
            description = "Lists the nodes with their addresses and faults.",
            mixinStandardHelpOptions = true)
    int status(@Mixin FaultOptions options) {
        return print(options, plain(Action.STATUS));
    }

    @Command(
            name = "url",
            description = "Prints the SQL URL of a node, or of a region's first node.",
            mixinStandardHelpOptions = true)
    int url(
            @Mixin FaultOptions options,
            @Parameters(paramLabel = "NODE|REGION", description = "Such as n1 or eu.")
                    String name) {
        return options.send(
                terminal,
                plain(Action.STATUS),
                nodes -> List.of(FaultRequest.named(name, nodes).getFirst()),
                nodes -> List.of(FaultText.url(nodes.getFirst())));
    }

    @Command(
            name = "cut",
            description = "Cuts nodes off from the others. Clients still reach all.",
            mixinStandardHelpOptions = true)
    int cut(@Mixin FaultOptions options, @Mixin Targets targets, @Mixin OtherSide from) {
        return change(options, Action.CUT, targets, from, Optional.empty());
    }

    @Command(
            name = "delay",
            description = "Delays the messages between nodes and the others.",
            mixinStandardHelpOptions = true)
    int delay(
            @Mixin FaultOptions options,
            @Mixin Targets targets,
            @Mixin OtherSide from,
            @Option(
                            names = "--by",
                            paramLabel = "TIME",
                            defaultValue = "200ms",
                            description = "In each direction, up to 2s (default: 200ms).")
                    String time) {
        return change(
                options, Action.DELAY, targets, from, Optional.of(options.millis("--by", time)));
    }

    @Command(
            name = "stop",
            description = "Stops nodes without warning. Their connections close.",
            mixinStandardHelpOptions = true)
    int stop(@Mixin FaultOptions options, @Mixin Targets targets) {
        return change(options, Action.STOP, targets, new OtherSide(), Optional.empty());
    }

    @Command(
            name = "pause",
            description = "Makes nodes stand still. Their connections stay open.",
            mixinStandardHelpOptions = true)
    int pause(@Mixin FaultOptions options, @Mixin Targets targets) {
        return change(options, Action.PAUSE, targets, new OtherSide(), Optional.empty());
    }

    @Command(
            name = "start",
            description = "Lets stopped or paused nodes run again.",
            mixinStandardHelpOptions = true)
    int start(@Mixin FaultOptions options, @Mixin Targets targets) {
        return change(options, Action.START, targets, new OtherSide(), Optional.empty());
    }

    @Command(
            name = "heal",
            description = "Ends all faults, and waits until the cluster is healthy.",
            mixinStandardHelpOptions = true)
    int heal(@Mixin FaultOptions options) {
        return print(options, plain(Action.HEAL));
    }

    private int change(
            FaultOptions options,
            Action action,
            Targets targets,
            OtherSide from,
            Optional<Long> delayMillis) {
        return print(
                options,
                new FaultRequest(
                        action,
                        Optional.of(targets.names),
                        Optional.ofNullable(from.names),
                        delayMillis,
                        Optional.ofNullable(targets.duration)
                                .map(time -> options.millis("--for", time))));
    }

    private int print(FaultOptions options, FaultRequest request) {
        return options.send(terminal, request, nodes -> nodes, FaultText::lines);
    }

    private static FaultRequest plain(Action action) {
        return new FaultRequest(
                action, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }
}
