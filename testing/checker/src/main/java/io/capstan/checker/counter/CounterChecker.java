package io.capstan.checker.counter;

import static java.util.Objects.requireNonNull;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.ModelSearch;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.report.ReportFigure;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Checks the reads of a counter. A read must include the additions that were acknowledged before
/// it began, and may include the others that began before it ended.
public final class CounterChecker {
    /// Additions of unknown outcome times the range of their sums; beyond it the sums are not
    /// listed, and the verdict on final reads within the bounds is unknown.
    private static final long MAX_SUM_STEPS = 1L << 28;

    /// The sums of the positive and of the negative additions.
    private record Sums(long positive, long negative) {
        Sums plus(long amount) {
            return new Sums(positive + Math.max(0, amount), negative + Math.min(0, amount));
        }
    }

    private final CounterModel model;
    private final List<Integer> reads;
    private final List<Integer> additions;

    /// By event: the sums of the additions that had begun, and of those that were acknowledged.
    private final NavigableMap<Long, Sums> attempted;

    private final NavigableMap<Long, Sums> acknowledged;

    private CounterChecker(CounterModel model) {
        this.model = model;
        this.reads =
                IntStream.range(0, model.operations().size())
                        .filter(model::isRead)
                        .boxed()
                        .toList();
        this.additions =
                IntStream.range(0, model.operations().size())
                        .filter(i -> !model.isRead(i))
                        .boxed()
                        .toList();
        this.attempted = sumsBy(i -> model.span(i).invoked());
        this.acknowledged = sumsBy(i -> model.span(i).completed());
    }

    public static AnomalyReport check(
            List<RecordedOperation> history,
            long initial,
            CounterGuarantee guarantee,
            CheckLimits limits)
            throws MalformedHistoryException {
        CounterChecker checker = new CounterChecker(CounterModel.of(history, initial));
        return switch (guarantee) {
            case BOUNDS ->
                    checker.checkBounds("every read within its bounds", checker.reads, "read");
            case EVENTUAL -> checker.checkFinalReads();
            case LINEARIZABLE -> checker.checkLinearizable(limits);
        };
    }

    private NavigableMap<Long, Sums> sumsBy(Function<Integer, Long> event) {
        NavigableMap<Long, Sums> sums = new TreeMap<>();
        Sums sum = new Sums(0, 0);
        sums.put(Long.MIN_VALUE, sum);
        for (int addition : additions.stream().sorted(Comparator.comparing(event)).toList()) {
            sum = sum.plus(model.amounts().get(addition));
            sums.put(event.apply(addition), sum);
        }
        return sums;
    }

    private static Sums before(NavigableMap<Long, Sums> sums, long event) {
        return requireNonNull(sums.lowerEntry(event)).getValue();
    }

    private long lowest(OperationSpan read) {
        return model.initial()
                + before(acknowledged, read.invoked()).positive
                + before(attempted, read.completed()).negative;
    }

    private long highest(OperationSpan read) {
        return model.initial()
                + before(acknowledged, read.invoked()).negative
                + before(attempted, read.completed()).positive;
    }

    private AnomalyReport checkBounds(String guarantee, List<Integer> checked, String noun) {
        if (checked.isEmpty())
            return AnomalyReport.unknown(
                    guarantee, "no " + noun + " succeeded, so there is nothing to check");
        List<Integer> wrong =
                checked.stream()
                        .filter(read ->
                                model.amounts().get(read) < lowest(model.span(read))
                                        || model.amounts().get(read) > highest(model.span(read)))
                        .toList();
        return report(guarantee, checked, wrong, this::outOfBounds);
    }

    private AnomalyReport report(
            String guarantee,
            List<Integer> checked,
            List<Integer> wrong,
            Function<RecordedOperation, Anomaly> explanation) {
        return new AnomalyReport(
                guarantee,
                wrong.stream().limit(1).map(model.operations()::get).map(explanation).toList(),
                List.of(),
                Optional.empty(),
                List.of(
                        ReportFigure.of("read-count", checked.size()),
                        ReportFigure.of("error-count", wrong.size())));
    }

    private Anomaly outOfBounds(RecordedOperation read) {
        Sums certain = before(acknowledged, read.span().invoked());
        return Anomaly.of(
                "out-of-bounds",
                List.of(
                        read.describeWithEvents()
                                + " is impossible: the additions that were acknowledged before it began give "
                                + (model.initial() + certain.positive + certain.negative)
                                + ", and with the others that had begun the counter was between "
                                + lowest(read.span())
                                + " and "
                                + highest(read.span())
                                + "."),
                List.of(read));
    }

    private AnomalyReport checkLinearizable(CheckLimits limits) {
        AnomalyReport bounds = checkBounds("linearizable", reads, "read");
        if (!(bounds.verdict() instanceof Verdict.Valid)) return bounds;
        return AnomalyReport.ofSearch(
                ModelSearch.check(
                        model.operations().stream().map(RecordedOperation::span).toList(),
                        model,
                        limits),
                model.operations());
    }

    private AnomalyReport checkFinalReads() {
        List<Integer> last = finalReads();
        AnomalyReport bounds =
                checkBounds("eventually consistent", last, "read after the last addition");
        if (!(bounds.verdict() instanceof Verdict.Valid)) return bounds;
        // The lowest value has every negative addition, and leaving one out adds its magnitude.
        long[] uncertain =
                additions.stream()
                        .filter(i -> !model.span(i).isOk())
                        .mapToLong(i -> Math.abs(model.amounts().get(i)))
                        .toArray();
        if (Arrays.stream(uncertain).sum() > MAX_SUM_STEPS / (uncertain.length + 1)) {
            return AnomalyReport.unknown(
                    bounds.guarantee(),
                    "the final reads are within their bounds, but listing the sums of the additions of unknown outcome exceeds the limit of "
                            + MAX_SUM_STEPS
                            + " steps");
        }
        BigInteger possible = subsetSums(uncertain);
        List<Integer> wrong =
                last.stream()
                        .filter(read ->
                                !possible.testBit(
                                        (int)
                                                (model.amounts().get(read)
                                                        - lowest(model.span(read)))))
                        .toList();
        return report(
                bounds.guarantee(),
                last,
                wrong,
                read ->
                        Anomaly.of(
                                "impossible-sum",
                                List.of(
                                        read.describeWithEvents()
                                                + " is not the sum of the acknowledged additions and some of unknown outcome."),
                                List.of(read)));
    }

    /// Bit `n` is set if some of the amounts add up to `n`.
    private static BigInteger subsetSums(long[] amounts) {
        BigInteger sums = BigInteger.ONE;
        for (long amount : amounts) sums = sums.or(sums.shiftLeft((int) amount));
        return sums;
    }

    /// Of the reads after all additions the marked ones; without marks, the last of each process.
    private List<Integer> finalReads() {
        long quiet =
                Math.max(
                        attempted.lastKey(),
                        requireNonNull(acknowledged.lowerKey(OperationSpan.NEVER)));
        List<Integer> late =
                reads.stream().filter(read -> model.span(read).invoked() > quiet).toList();
        if (model.operations().stream().anyMatch(RecordedOperation::isFinal)) {
            return late.stream().filter(read -> model.operations().get(read).isFinal()).toList();
        }
        Map<Value, Integer> lastByProcess = new LinkedHashMap<>();
        late.forEach(read -> lastByProcess.put(model.span(read).process(), read));
        return List.copyOf(lastByProcess.values());
    }
}
