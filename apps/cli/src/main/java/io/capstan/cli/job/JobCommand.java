package io.capstan.cli.job;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.Job;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan job`: shows and controls the long tasks of the cluster.
@Command(
        name = "job",
        description = "Lists, pauses and cancels moves, splits, drains and other jobs.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class JobCommand implements Runnable {
    /// Without `--all`, the list has only so many of the finished jobs that the cluster started.
    private static final int MAX_AUTOMATIC_SHOWN = 10;

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    public JobCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    static final class OneJob {
        @Parameters(paramLabel = "ID", description = "The job, as capstan job list names it.")
        private String id = "";

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "name a command: list, show, pause, resume or cancel");
    }

    @Command(
            name = "list",
            description = "Lists the unfinished jobs and the latest finished ones.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(
                            names = "--all",
                            description = "List every finished job that the cluster remembers.")
                    boolean all,
            @Option(names = "--json", description = "Print all jobs as JSON, one object per line.")
                    boolean json) {
        return server.withCatalog(
                terminal,
                (client, catalog) -> {
                    List<JobView> jobs = new ArrayList<>(JobView.all(catalog));
                    try {
                        jobs.addAll(SagaJobs.latest(client, catalog));
                    } catch (CapstanException e) {
                        terminal.err()
                                .println(
                                        "capstan job list: the sagas are left out: "
                                                + e.getMessage());
                    }
                    if (json) jobs.forEach(job -> terminal.out().println(job.json()));
                    else
                        lines(all ? jobs : withoutOldAutomatic(jobs))
                                .forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    private static List<JobView> withoutOldAutomatic(List<JobView> jobs) {
        List<JobView> shown = new ArrayList<>(jobs);
        jobs.reversed().stream()
                .filter(job -> job.isAutomatic() && job.hasEnded())
                .skip(MAX_AUTOMATIC_SHOWN)
                .forEach(shown::remove);
        return shown;
    }

    private static List<String> lines(List<JobView> jobs) {
        if (jobs.isEmpty()) return List.of("there are no jobs");
        TextTable rows = new TextTable("JOB", "KIND", "STATE", "PROGRESS", "BY", "DESCRIPTION");
        for (JobView job : jobs)
            rows.row(
                    job.id(),
                    job.kind(),
                    job.stateText(),
                    job.progress().isEmpty() ? "-" : job.progress(),
                    job.isAutomatic() ? "cluster" : "user",
                    job.description()
                            + (job.detailText().isEmpty() ? "" : "; " + job.detailText()));
        return rows.lines();
    }

    @Command(name = "show", description = "Shows one job.", mixinStandardHelpOptions = true)
    int show(@Mixin ServerOptions server, @Mixin OneJob wanted) {
        return server.withCatalog(
                terminal,
                (client, catalog) -> {
                    JobView job = find(client, catalog, wanted.id);
                    if (wanted.json) terminal.out().println(job.json());
                    else job.facts().forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    private static JobView find(CapstanClient client, ClusterCatalog catalog, String id) {
        if (id.startsWith(SagaJobs.PREFIX)) return SagaJobs.get(client, id);
        return JobView.all(catalog).stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        CapstanException.refused(
                                ErrorCode.MALFORMED,
                                "there is no job " + id + "; see capstan job list"));
    }

    @Command(
            name = "pause",
            description = "Lets a job take no further step. What it has started goes on.",
            mixinStandardHelpOptions = true)
    int pause(@Mixin ServerOptions server, @Mixin OneJob job) {
        return control(server, job, ControlJob.Action.PAUSE);
    }

    @Command(
            name = "resume",
            description = "Continues a paused job.",
            mixinStandardHelpOptions = true)
    int resume(@Mixin ServerOptions server, @Mixin OneJob job) {
        return control(server, job, ControlJob.Action.RESUME);
    }

    @Command(
            name = "cancel",
            description = "Ends a job, which first undoes what is half done.",
            mixinStandardHelpOptions = true)
    int cancel(@Mixin ServerOptions server, @Mixin OneJob job) {
        return control(server, job, ControlJob.Action.CANCEL);
    }

    private int control(ServerOptions server, OneJob job, ControlJob.Action action) {
        if (job.id.startsWith("alter-"))
            throw server.usage(
                    "the change of a policy cannot be paused or cancelled; when it is done, capstan table alter can change it back");
        if (job.id.startsWith(SagaJobs.PREFIX))
            throw server.usage(
                    "a saga has commands of its own: capstan saga "
                            + (action == ControlJob.Action.RESUME ? "resume " : "compensate ")
                            + job.id.substring(SagaJobs.PREFIX.length()));
        if (!job.id.matches("\\d{1,18}"))
            throw server.usage("'" + job.id + "' is not the number of a job; see capstan job list");
        return server.withClient(
                terminal,
                "see capstan job show " + job.id,
                client -> {
                    Job now =
                            new ClusterJobs(client)
                                    .start(new ControlJob(Long.parseLong(job.id), action));
                    new JobWaiter(client, terminal, job.json).print(now);
                    return ExitCode.OK;
                });
    }
}
