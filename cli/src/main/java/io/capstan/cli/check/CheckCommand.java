package io.capstan.cli.check;

import static java.util.Objects.requireNonNull;

import io.capstan.checker.CheckOptions;
import io.capstan.checker.HistoryChecker;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.io.HistoryFormat;
import io.capstan.checker.io.HistoryReadResult;
import io.capstan.checker.io.HistoryReader;
import io.capstan.checker.io.VerdictFormatter;
import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.cli.common.ExitCode;
import io.capstan.server.port.IoErrorText;
import io.capstan.core.consistency.ParseResult;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
            "",
            "docs/histories.md describes the formats, with examples.",
            "Exit codes: 0 valid, 1 violated, 2 unknown, 64 invalid history or wrong usage."
        })
public final class CheckCommand implements Callable<Integer> {
    /// The share of the heap for histories and searches unless `--memory` is given. The rest is for
    /// buffers and what the estimates miss.
    private static final double DEFAULT_SHARE = 0.6;

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,12})([kKmMgG]?)[bB]?");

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
            names = "--memory",
            paramLabel = "SIZE",
            description = "Heap to use, such as 512m or 2g (default: three fifths of the heap).")
    private @Nullable String memory;

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "Stop with the verdict unknown after this time (default: never).")
    private @Nullable Double timeLimit;

    @Override
    public Integer call() {
        try {
            return judge();
        } catch (OutOfMemoryError e) {
            print("unknown: out of heap memory; lower --memory or give the JVM a larger heap");
            return ExitCode.UNKNOWN;
        }
    }

    private int judge() {
        HistoryWorkload named =
                HistoryWorkload.named(workload)
                        .orElseThrow(
                                () -> usageError("--workload", workload, HistoryWorkload.labels()));
        CheckOptions chosenTerms = checkOptions(named);
        Optional<HistoryFormat> chosen = formatOption();
        Value first = initialValue(chosen);
        long bytes = memoryBytes();
        Cancellation patience = cancellation();
        HistoryReader source = new HistoryReader(named, first, bytes);
        HistoryReadResult reading;
        try (InputStream in = open()) {
            reading = source.read(in, chosen);
        } catch (IOException e) {
            return refuse("cannot read " + file + ": " + IoErrorText.of(e));
        }
        return switch (reading) {
            case HistoryReadResult.Malformed(String diagnosis) ->
                    refuse(file + ": not a valid history: " + diagnosis);
            case HistoryReadResult.TooLarge(String reason) -> {
                print("unknown: " + reason);
                yield ExitCode.UNKNOWN;
            }
            case HistoryReadResult.Success(History history, long held) ->
                    judge(
                            history,
                            chosenTerms,
                            new CheckLimits(CheckLimits.STEPS_PER_KEY, bytes - held, patience));
        };
    }

    private CheckOptions checkOptions(HistoryWorkload named) {
        return switch (terms.of(named)) {
            case ParseResult.Value<CheckOptions>(CheckOptions chosen) -> chosen;
            case ParseResult.Invalid<CheckOptions>(String message) ->
                    throw new CommandLine.ParameterException(commandLine(), message);
        };
    }

    private int judge(History history, CheckOptions chosen, CheckLimits limits) {
        Optional<String> refusal = HistoryChecker.unsupportedReason(history);
        return refusal.isPresent()
                ? refuse(file + ": cannot be checked: " + refusal.get())
                : report(history, HistoryChecker.check(history, chosen, limits));
    }

    private int report(History history, CheckReport report) {
        if (json) {
            print(VerdictFormatter.json(history, report));
        } else {
            VerdictFormatter.text(history, report).forEach(this::print);
        }
        return switch (report.verdict()) {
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

    private long memoryBytes() {
        if (memory == null) {
            return (long) (Runtime.getRuntime().maxMemory() * DEFAULT_SHARE);
        }
        Matcher size = SIZE.matcher(memory);
        if (!size.matches()) {
            throw usageError("--memory", memory, "a size such as 512m or 2g");
        }
        int shift =
                switch (size.group(2).toLowerCase(Locale.ROOT)) {
                    case "k" -> 10;
                    case "m" -> 20;
                    case "g" -> 30;
                    default -> 0;
                };
        long most = Runtime.getRuntime().maxMemory() / 10 * 9;
        return Math.min(most, Long.parseLong(size.group(1)) << shift);
    }

    private Cancellation cancellation() {
        if (timeLimit == null) {
            return Cancellation.never();
        }
        if (!(timeLimit >= 0)) {
            throw usageError("--time-limit", timeLimit.toString(), "seconds");
        }
        long start = System.nanoTime();
        double nanos = timeLimit * 1e9;
        return () -> System.nanoTime() - start >= nanos;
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
