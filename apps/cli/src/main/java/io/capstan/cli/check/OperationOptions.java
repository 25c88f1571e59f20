package io.capstan.cli.check;

import io.capstan.checker.OperationChecker;
import io.capstan.checker.bank.BankRules;
import io.capstan.checker.counter.CounterGuarantee;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.queue.QueueGuarantee;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.consistency.ParseResult;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Turns the options of `capstan check` into the checker of an [OperationWorkload]. An option that
/// does not apply to the workload is refused.
final class OperationOptions {
    @Option(
            names = "--total",
            paramLabel = "AMOUNT",
            description = "bank: the sum of all balances (default: that of the first read).")
    private @Nullable Long total;

    @Option(names = "--allow-negative-balances", description = "bank: accounts may be overdrawn.")
    private boolean allowsNegativeBalances;

    /// The error if an option of `bank` was given for another workload.
    Optional<String> misplaced(String workload) {
        return (total != null || allowsNegativeBalances)
                        && !workload.equals(OperationWorkload.BANK.label())
                ? Optional.of(
                        "--total and --allow-negative-balances apply only to the workload bank")
                : Optional.empty();
    }

    ParseResult<OperationChecker> of(
            OperationWorkload workload, GuaranteeOptions terms, Value initial) {
        String name = String.join(",", terms.guarantees());
        Optional<String> error =
                wrongGuarantee(workload, name)
                        .or(() -> terms.misplaced(workload.label()))
                        .or(() -> wrongInitial(workload, initial));
        if (error.isPresent()) return new ParseResult.Invalid<>(error.get());
        OperationChecker standard = OperationChecker.standard(workload);
        return new ParseResult.Value<>(
                new OperationChecker(
                        workload,
                        IsolationLevel.named(name).orElse(standard.level()),
                        new BankRules(
                                total == null ? OptionalLong.empty() : OptionalLong.of(total),
                                allowsNegativeBalances),
                        named(CounterGuarantee.values(), name).orElse(standard.counter()),
                        named(QueueGuarantee.values(), name).orElse(standard.queue()),
                        initial));
    }

    private static Optional<String> wrongGuarantee(OperationWorkload workload, String name) {
        if (name.isEmpty()) return Optional.empty();
        Optional<String> expected =
                switch (workload) {
                    case LIST_APPEND, RW_REGISTER, LONG_FORK, BANK ->
                            unless(IsolationLevel.named(name).isPresent(), IsolationLevel.labels());
                    case COUNTER ->
                            unless(
                                    named(CounterGuarantee.values(), name).isPresent(),
                                    "bounds, eventual or linearizable");
                    case QUEUE ->
                            unless(
                                    named(QueueGuarantee.values(), name).isPresent(),
                                    "at-least-once, exactly-once or linearizable");
                    case MUTEX ->
                            unless(
                                    name.equals("linearizable"),
                                    "only linearizable for the workload mutex");
                };
        return expected.map(names -> "--guarantee takes " + names + ", not '" + name + "'");
    }

    private static Optional<String> wrongInitial(OperationWorkload workload, Value initial) {
        if (initial.isNil()) return Optional.empty();
        return switch (workload) {
            case RW_REGISTER, LONG_FORK -> Optional.empty();
            case COUNTER ->
                    unless(
                            initial instanceof Value.IntegerValue,
                            "--initial takes a whole number for the workload counter");
            case LIST_APPEND, BANK, QUEUE, MUTEX ->
                    Optional.of("--initial does not apply to the workload " + workload.label());
        };
    }

    private static Optional<String> unless(boolean fine, String message) {
        return fine ? Optional.empty() : Optional.of(message);
    }

    private static <E extends Enum<E>> Optional<E> named(E[] constants, String name) {
        return Arrays.stream(constants)
                .filter(constant -> constant.name().equalsIgnoreCase(name.replace('-', '_')))
                .findFirst();
    }
}
