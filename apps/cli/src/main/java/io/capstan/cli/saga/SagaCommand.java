package io.capstan.cli.saga;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.job.WaitOptions;
import io.capstan.client.net.Sagas;
import io.capstan.client.saga.SagaStatus;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan saga`: shows and controls sagas. [SagaRunCommand] starts them.
@Command(
        name = "saga",
        description = "Runs steps that all take effect, or are compensated.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class SagaCommand implements Runnable {
    private static final int MAX_LISTED = 100_000;

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    static final class OneSaga {
        @Parameters(paramLabel = "ID", description = "The saga, as capstan saga list names it.")
        private String id = "";
    }

    private SagaCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new SagaCommand(terminal))
                .addSubcommand(new SagaRunCommand(terminal));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "name a command: run, list, show, resume or compensate");
    }

    @Command(
            name = "list",
            description = "Lists sagas, the newest first.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--unfinished", description = "Leave out those that have ended.")
                    boolean unfinished,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "50",
                            description = "At most so many (default: ${DEFAULT-VALUE}).")
                    int limit,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        if (limit < 1 || limit > MAX_LISTED)
            throw server.usage("--limit takes 1 to " + MAX_LISTED + ", not " + limit);
        return server.withClient(
                terminal,
                client -> {
                    Sagas sagas = client.sagas();
                    printList(
                            unfinished ? sagas.listUnfinished(limit + 1) : sagas.list(limit + 1),
                            limit,
                            json);
                    return ExitCode.OK;
                });
    }

    private void printList(List<SagaStatus> found, int limit, boolean json) {
        List<SagaStatus> shown = found.stream().limit(limit).toList();
        if (json) shown.forEach(saga -> terminal.out().println(SagaJson.of(saga)));
        else SagaText.list(shown).forEach(terminal.out()::println);
        terminal.out().flush();
        if (found.size() > limit)
            terminal.err().println("capstan saga list: there are more; raise --limit");
    }

    @Command(
            name = "show",
            description = "Shows a saga with its steps, their results and its timeline.",
            mixinStandardHelpOptions = true,
            footer = {"", "With --wait the exit codes are those of capstan saga run."})
    int show(
            @Mixin ServerOptions server,
            @Mixin OneSaga wanted,
            @Option(names = "--wait", description = "Follow it to its end, as run does.")
                    boolean wait,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return server.withClient(
                terminal,
                client -> {
                    SagaStatus saga = client.sagas().get(wanted.id);
                    if (wait)
                        return new SagaWatcher(client.sagas(), terminal, json).follow(saga, true);
                    if (json) terminal.out().println(SagaJson.of(saga));
                    else SagaText.details(saga).forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "resume",
            description = "Continues a paused saga, and tries at once what waits for an attempt.",
            mixinStandardHelpOptions = true,
            footer = {"", SagaWatcher.EXIT_CODES})
    int resume(
            @Mixin ServerOptions server,
            @Mixin OneSaga saga,
            @Option(
                            names = "--skip",
                            description =
                                    "Count what needs a decision as done, because you have seen to it.")
                    boolean skip,
            @Mixin WaitOptions waiting) {
        return control(
                server, saga, waiting, sagas -> skip ? sagas.skip(saga.id) : sagas.resume(saga.id));
    }

    @Command(
            name = "compensate",
            description = "Makes a saga undo its steps.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Exit codes: 0 compensated (--no-wait: accepted), 1 refused or too late,",
                "2 unknown, 4 needs a decision, 64 wrong usage."
            })
    int compensate(
            @Mixin ServerOptions server,
            @Mixin OneSaga saga,
            @Option(
                            names = "--force",
                            description =
                                    "You vouch that a pivot which gets no answer has not taken effect, or"
                                            + " have undone what the saga did after the backup that it is from.")
                    boolean force,
            @Mixin WaitOptions waiting) {
        int code =
                control(
                        server,
                        saga,
                        waiting,
                        sagas ->
                                force
                                        ? sagas.forceCompensation(saga.id)
                                        : sagas.compensate(saga.id));
        if (code == ExitCode.OK && waiting.waits()) return ExitCode.FAILED;
        return code == SagaWatcher.COMPENSATED ? ExitCode.OK : code;
    }

    private int control(
            ServerOptions server,
            OneSaga saga,
            WaitOptions waiting,
            Function<Sagas, SagaStatus> change) {
        return server.withClient(
                terminal,
                "see capstan saga show " + saga.id,
                client -> {
                    Sagas sagas = client.sagas();
                    return new SagaWatcher(sagas, terminal, waiting.json())
                            .after(sagas.get(saga.id))
                            .follow(change.apply(sagas), waiting.waits());
                });
    }
}
