package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan backup schedule`.
@Command(
        name = "schedule",
        description = "Lets the nodes take backups by themselves, also continuously.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
final class ScheduleCommand {
    private static final String KIND = BackupSchedule.KIND;
    private static final String NAME_HELP = "The schedule.";

    /// How long `run` waits at least. A schedule needs some seconds to start again.
    private static final Duration MIN_WAIT = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Terminal terminal;

    ScheduleCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Command(
            name = "create",
            description = "Creates a schedule. Its first backup begins at once.",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name,
            @Parameters(
                            index = "1",
                            paramLabel = "TARGET",
                            description = "A folder that all nodes share, or s3://BUCKET/PREFIX.")
                    String location,
            @Mixin ScheduleOptions options) {
        if (location.isBlank())
            throw server.usage("TARGET must be a directory or s3://BUCKET/PREFIX");
        String target =
                location.matches("\\w+:/.*")
                        ? location
                        : Path.of(location).toAbsolutePath().normalize().toString();
        return change(
                server,
                "created schedule " + name + "; `capstan backup schedule list` shows its state",
                jobs ->
                        jobs.create(
                                KIND,
                                name,
                                BackupSchedule.CODEC.encode(
                                        options.applyTo(BackupSchedule.daily(target))),
                                options.credentials(jobs.client(), target, true, terminal)));
    }

    @Command(
            name = "alter",
            description = "Changes the given options of a schedule.",
            mixinStandardHelpOptions = true)
    int alter(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name,
            @Mixin ScheduleOptions options) {
        return change(
                server,
                "altered schedule " + name,
                jobs -> {
                    BackupSchedule old = BackupSchedule.of(jobs.get(KIND, name).job());
                    jobs.alter(
                            KIND,
                            name,
                            BackupSchedule.CODEC.encode(options.applyTo(old)),
                            options.credentials(jobs.client(), old.target(), false, terminal));
                });
    }

    @Command(
            name = "run",
            description = "Asks for a full backup now, and waits until it has begun.",
            mixinStandardHelpOptions = true)
    int run(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name) {
        return change(
                server,
                "a backup begins; `capstan backup schedule list` shows its state",
                jobs -> {
                    StandingJobs.Status status = jobs.get(KIND, name);
                    if (status.isPaused())
                        throw new BackupException(
                                "%s is paused; run: capstan backup schedule resume %s", name, name);
                    jobs.alter(
                            KIND,
                            name,
                            BackupSchedule.CODEC.encode(
                                    BackupSchedule.of(status.job()).withRequest()),
                            Bytes.EMPTY);
                    awaitBeginning(jobs, status.job(), server.requestTimeout());
                });
    }

    @Command(
            name = "pause",
            description = "Stops a schedule until it is resumed.",
            mixinStandardHelpOptions = true)
    int pause(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name) {
        return change(server, "paused schedule " + name, jobs -> jobs.pause(KIND, name));
    }

    @Command(
            name = "resume",
            description = "Continues a paused schedule.",
            mixinStandardHelpOptions = true)
    int resume(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name) {
        return change(server, "resumed schedule " + name, jobs -> jobs.resume(KIND, name));
    }

    @Command(
            name = "take-over",
            description = "Makes you the owner of a schedule, so that it runs with your rights.",
            mixinStandardHelpOptions = true)
    int takeOver(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name) {
        return change(server, "took over schedule " + name, jobs -> jobs.takeOver(KIND, name));
    }

    @Command(
            name = "drop",
            description = "Ends a schedule. Its files stay.",
            mixinStandardHelpOptions = true)
    int drop(
            @Mixin ServerOptions server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME_HELP) String name) {
        return change(server, "dropped schedule " + name, jobs -> jobs.drop(KIND, name));
    }

    @Command(
            name = "list",
            description = "Shows the schedules, and what each can restore.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return server.withClient(
                terminal,
                client -> {
                    List<ScheduleView> all = ScheduleView.all(client);
                    if (all.isEmpty() && !json)
                        terminal.out()
                                .println("no schedules; see capstan backup schedule create --help");
                    for (ScheduleView each : all)
                        (json ? List.of(each.json()) : each.details())
                                .forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    /// `before` is the job without the request.
    private static void awaitBeginning(StandingJobs jobs, StandingJob before, Duration deadline) {
        ClientRuntime runtime = jobs.client().runtime();
        Duration wait = deadline.compareTo(MIN_WAIT) > 0 ? deadline : MIN_WAIT;
        long untilNanos = runtime.monotonicNanos() + wait.toNanos();
        for (; ; runtime.sleep(POLL_INTERVAL)) {
            StandingJob job = jobs.get(KIND, before.name()).job();
            BackupState state = BackupState.of(job);
            if (state.requests() > BackupSchedule.of(before).requests()
                    || !List.of("", BackupState.of(before).running()).contains(state.running()))
                return;
            if (runtime.monotonicNanos() - untilNanos > 0)
                throw new BackupException(
                        "no backup has begun within %s%s. The request stays; see capstan backup schedule list",
                        Durations.format(wait), job.detail().isEmpty() ? "" : ": " + job.detail());
        }
    }

    private int change(ServerOptions server, String done, Consumer<StandingJobs> request) {
        return server.withClient(
                terminal,
                "see capstan backup schedule list",
                client -> {
                    try {
                        request.accept(new StandingJobs(client));
                    } catch (BackupException e) {
                        terminal.err().println("capstan backup schedule: " + e.getMessage());
                        return ExitCode.FAILED;
                    }
                    terminal.out().println(done);
                    return ExitCode.OK;
                });
    }
}
