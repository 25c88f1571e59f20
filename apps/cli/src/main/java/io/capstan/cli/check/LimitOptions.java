package io.capstan.cli.check;

import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.cli.common.DurationConverter;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The options of `capstan check` that limit its memory, time and steps.
final class LimitOptions {
    /// The share of the heap for histories and searches unless `--memory` is given. The rest is for
    /// buffers and what the estimates miss.
    private static final double DEFAULT_SHARE = 0.6;

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,12})([kKmMgG]?)[bB]?");

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            description = "Heap to use, such as 512m or 2g (default: three fifths of the heap).")
    private @Nullable String memory;

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Stop with the verdict unknown after this time (default: never).")
    private @Nullable Duration timeLimit;

    @Option(
            names = "--step-limit",
            paramLabel = "STEPS",
            description = "Stop a search after this many steps (default: ${DEFAULT-VALUE}).")
    private long stepLimit = CheckLimits.STEPS_PER_KEY;

    /// Makes the error for an option with an invalid value.
    interface UsageError {
        CommandLine.ParameterException of(String option, String given, String expected);
    }

    /// The time limit counts from now. The memory is for the history and the check together.
    CheckLimits limits(UsageError error) {
        if (stepLimit < 1)
            throw error.of("--step-limit", Long.toString(stepLimit), "a positive number");
        return new CheckLimits(stepLimit, memoryBytes(error), cancellation());
    }

    private long memoryBytes(UsageError error) {
        if (memory == null) {
            return (long) (Runtime.getRuntime().maxMemory() * DEFAULT_SHARE);
        }
        Matcher size = SIZE.matcher(memory);
        if (!size.matches()) {
            throw error.of("--memory", memory, "a size such as 512m or 2g");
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

        long start = System.nanoTime();
        long nanos = timeLimit.toNanos();
        return () -> System.nanoTime() - start >= nanos;
    }
}
