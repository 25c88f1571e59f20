package io.capstan.cli.check;

import static java.util.Objects.requireNonNull;

import io.capstan.checker.CheckOptions;
import io.capstan.checker.HistoryChecker;
import io.capstan.checker.OperationChecker;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.io.AnomalyFormatter;
import io.capstan.checker.io.HistoryFormat;
import io.capstan.checker.io.HistoryReadResult;
import io.capstan.checker.io.HistoryReader;
import io.capstan.checker.io.OperationFileCheck;
import io.capstan.checker.io.VerdictFormatter;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.VerdictPage;
import io.capstan.cli.common.ExitCode;
import io.capstan.core.consistency.ParseResult;
import io.capstan.server.port.IoErrorText;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan check`: checks a recorded history against a consistency model.
///
/// Exit codes: 0 valid, 1 violated, 2 unknown, 64 no verdict because the command line or the input
/// is invalid.
@Command(
        name = "check",
        description = "Checks whether a recorded history satisfies a consistency model.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE,
        exitCodeOnExecutionException = ExitCode.INTERNAL,
        footer = {
            "",
            "FILE holds operation maps in Jepsen's EDN or in JSON (:process :type :f :value).",
            "",
            "  --workload              what is checked",
            "  register, cas-register  linearizability",
            "  kv                      linearizability, key by key",
            "  sessions                read your writes, monotonic reads, monotonic writes,",
            "                          writes follow reads",
            "  causal                  causal consistency",
            "  bounded                 no read is staler than --staleness",
            "  convergence             final reads agree on a written value",
            "  siblings                no acknowledged sibling is lost at the end",
            "  set, set-full           no element is lost",
            "  list-append             isolation of transactions on lists",
            "  rw-register, long-fork  isolation of transactions on registers",
            "  bank                    transfers keep the total",
            "  counter                 reads agree with the additions",
            "  queue                   no element is lost or invented",
            "  mutex                   a lock has one holder at a time",
            "",
            "Isolation levels: read-uncommitted, read-committed, repeatable-read,",
            "snapshot-isolation, serializable; each also after strong-session- or strict-.",
            "",
            "docs/testing/histories.md describes the formats, with examples.",
            "Exit codes: 0 valid, 1 violated, 2 unknown, 64 invalid history or wrong usage."
        })
public final class CheckCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "The history; - for standard input.")
    private String file = "-";

    @Option(
            names = "--workload",
            required = true,
            paramLabel = "NAME",
            description = "The kind of operations, and what is checked; see below.")
    private String workload = "";

    @Mixin private GuaranteeOptions terms = new GuaranteeOptions();

    @Option(
            names = "--initial",
            paramLabel = "VALUE",
            description = "The initial value of each register (default: nil).")
    private @Nullable String initial;

    @Option(names = "--json", description = "Print the verdict as JSON.")
    private boolean json;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "edn or json (default: detected from the input).")
    private @Nullable String format;

    @Option(
            names = "--report",
            paramLabel = "PAGE",
            description = "Also write the verdict to this HTML file, with a picture of each cycle.")
    private @Nullable Path page;

    @Mixin private OperationOptions operationOptions = new OperationOptions();

    @Mixin private LimitOptions limitOptions = new LimitOptions();

    @Override
    public Integer call() {
        try {
            return judge();
        } catch (OutOfMemoryError e) {
            return unknown("out of heap memory; lower --memory or give the JVM a larger heap");
        } catch (IOException e) {
            return refuse("cannot read " + file + ": " + IoErrorText.of(e));
        }
    }

    private int judge() throws IOException {
        Optional<String> misplaced = operationOptions.misplaced(workload);
        if (misplaced.isPresent())
            throw new CommandLine.ParameterException(commandLine(), misplaced.get());
        if (page != null
                && Files.exists(page)
                && Files.exists(Path.of(file))
                && Files.isSameFile(page, Path.of(file))) {
            throw usageError("--report", page.toString(), "another file than the history");
        }
        CheckLimits limits = limitOptions.limits(this::usageError);
        Optional<OperationWorkload> general = OperationWorkload.named(workload);
        if (general.isPresent()) return judge(general.get(), limits);
        String labels = OperationWorkload.labels() + ", " + HistoryWorkload.labels();
        return judge(
                HistoryWorkload.named(workload)
                        .orElseThrow(() -> usageError("--workload", workload, labels)),
                limits);
    }

    private int judge(OperationWorkload named, CheckLimits limits) throws IOException {
        OperationChecker checker =
                valid(operationOptions.of(named, terms, initialValue(formatOption())));
        try (InputStream in = open()) {
            return switch (OperationFileCheck.of(in, formatOption(), checker, limits)) {
                case OperationFileCheck.Malformed(String diagnosis) -> malformed(diagnosis);
                case OperationFileCheck.TooLarge(String reason) -> unknown(reason);
                case OperationFileCheck.Checked(var history, var report) -> {
                    AnomalyFormatter formatter = new AnomalyFormatter(named, history, report);
                    (json ? List.of(formatter.json()) : formatter.text()).forEach(this::print);
                    yield finish(
                            report.verdict(),
                            () ->
                                    VerdictPage.html(
                                            formatter.summary(),
                                            report.violations(),
                                            report.allowed()));
                }
            };
        }
    }

    private int judge(HistoryWorkload named, CheckLimits limits) throws IOException {
        CheckOptions chosen = valid(terms.of(named));
        HistoryReader source =
                new HistoryReader(named, initialValue(formatOption()), limits.memoryBytes());
        try (InputStream in = open()) {
            return switch (source.read(in, formatOption())) {
                case HistoryReadResult.Malformed(String diagnosis) -> malformed(diagnosis);
                case HistoryReadResult.TooLarge(String reason) -> unknown(reason);
                case HistoryReadResult.Success(History history, long held) ->
                        judge(
                                history,
                                chosen,
                                new CheckLimits(
                                        limits.stepsPerKey(),
                                        limits.memoryBytes() - held,
                                        limits.cancellation()));
            };
        }
    }

    private int judge(History history, CheckOptions chosen, CheckLimits limits) {
        Optional<String> refusal = HistoryChecker.unsupportedReason(history);
        if (refusal.isPresent()) return refuse(file + ": cannot be checked: " + refusal.get());
        CheckReport report = HistoryChecker.check(history, chosen, limits);
        List<String> text = VerdictFormatter.text(history, report);
        (json ? List.of(VerdictFormatter.json(history, report)) : text).forEach(this::print);
        return finish(report.verdict(), () -> VerdictPage.html(text, List.of(), List.of()));
    }

    private <T> T valid(ParseResult<T> options) {
        return switch (options) {
            case ParseResult.Value<T>(T chosen) -> chosen;
            case ParseResult.Invalid<T>(String message) ->
                    throw new CommandLine.ParameterException(commandLine(), message);
        };
    }

    private int malformed(String diagnosis) {
        return refuse(file + ": not a valid history: " + diagnosis);
    }

    private int unknown(String reason) {
        String line = "unknown: " + reason;
        print(line);
        return finish(
                new Verdict.Unknown(reason),
                () -> VerdictPage.html(List.of(line), List.of(), List.of()));
    }

    /// Writes the page if one was asked for, and returns the exit code.
    private int finish(Verdict verdict, Supplier<String> html) {
        try {
            if (page != null) Files.writeString(page, html.get());
        } catch (IOException e) {
            return refuse("cannot write " + page + ": " + IoErrorText.of(e));
        }
        return switch (verdict) {
            case Verdict.Valid _ -> ExitCode.OK;
            case Verdict.Violated _ -> ExitCode.FAILED;
            case Verdict.Unknown _ -> ExitCode.UNKNOWN;
        };
    }

    private InputStream open() throws IOException {
        if (file.equals("-")) {
            return new FilterInputStream(System.in) {
                @Override
                public void close() {}
            };
        }
        Path path = Path.of(file);
        if (!Files.exists(path)) {
            throw new IOException("there is no such file");
        }
        if (Files.isDirectory(path)) {
            throw new IOException("it is a directory");
        }
        return new FileInputStream(file);
    }

    private Optional<HistoryFormat> formatOption() {
        if (format == null) {
            return Optional.empty();
        }
        String label = format;
        return Optional.of(
                HistoryFormat.named(label)
                        .orElseThrow(() -> usageError("--format", label, "edn or json")));
    }

    private Value initialValue(Optional<HistoryFormat> chosen) {
        if (initial == null) {
            return Value.nil();
        }
        String text = initial;
        return HistoryReader.value(text, chosen.orElse(HistoryFormat.EDN))
                .orElseThrow(() ->
                        usageError("--initial", text, "one value, such as 0, nil or '\"a\"'"));
    }

    private CommandLine.ParameterException usageError(
            String option, String given, String expected) {
        return new CommandLine.ParameterException(
                commandLine(), option + " takes " + expected + ", not '" + given + "'");
    }

    private int refuse(String message) {
        commandLine().getErr().println("capstan check: " + message);
        return ExitCode.USAGE;
    }

    private void print(String line) {
        commandLine().getOut().println(line);
    }

    private CommandLine commandLine() {
        return requireNonNull(spec, "picocli sets it").commandLine();
    }
}
