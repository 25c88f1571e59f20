package io.capstan.cli.backup;

import io.capstan.backup.job.CommandThreads;
import io.capstan.backup.job.Progress;
import io.capstan.cli.common.ProgressLine;
import io.capstan.cli.common.Terminal;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The option `--rate`, and the progress line of the job that it limits.
final class RateOption {
    /// For the parts of a job that run at once.
    static final CommandThreads THREADS =
            new CommandThreads() {
                @Override
                public void execute(Runnable work) {
                    Thread.ofPlatform().daemon().start(work);
                }

                @Override
                public long heapBytes() {
                    return Runtime.getRuntime().maxMemory();
                }
            };

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    private long rowsPerSecond;

    @Option(
            names = "--rate",
            paramLabel = "ROWS",
            defaultValue = "0",
            description = "At most so many rows per second (default: no limit).")
    void setRate(long rate) {
        if (rate < 0)
            throw new ParameterException(command.commandLine(), "--rate cannot be negative");
        rowsPerSecond = rate;
    }

    <T> T withProgress(Terminal terminal, Function<Progress, T> job) {
        Progress progress = progress(terminal);
        return showing(progress, terminal, () -> job.apply(progress));
    }

    Progress progress(Terminal terminal) {
        return new Progress(rowsPerSecond, text -> terminal.err().println("note: " + text));
    }

    static <T> T showing(Progress progress, Terminal terminal, Supplier<T> step) {
        try (var _ = new ProgressLine(progress::text, terminal.err())) {
            return step.get();
        }
    }
}
