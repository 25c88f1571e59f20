package io.capstan.checker.queue;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.report.ReportFigure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Checks a queue: matches deliveries with enqueues, then checks their order.
///
/// An acknowledged element is lost only if the queue was found empty afterwards, and no dequeue of
/// unknown outcome can have taken it.
public final class QueueChecker {
    private final QueueHistory history;
    private final QueueGuarantee guarantee;
    private final List<Anomaly> violations = new ArrayList<>();
    private final List<Anomaly> allowed = new ArrayList<>();
    private final Map<String, Integer> counts = new LinkedHashMap<>();

    /// Acknowledged enqueues without a delivery; of equal elements, the latest.
    private final List<RecordedOperation> undelivered = new ArrayList<>();

    private QueueChecker(QueueHistory history, QueueGuarantee guarantee) {
        this.history = history;
        this.guarantee = guarantee;
    }

    public static AnomalyReport check(
            List<RecordedOperation> operations, QueueGuarantee guarantee, CheckLimits limits)
            throws MalformedHistoryException {
        QueueHistory history = new QueueHistory(operations);
        QueueChecker checker = new QueueChecker(history, guarantee);
        history.elements.values().forEach(checker::match);
        history.finalDrain().ifPresent(checker::checkLost);
        if (!checker.counts.isEmpty()) return checker.report();
        if (history.elements.values().stream()
                .allMatch(element -> element.enqueues().size() <= 1)) {
            checker.listFor(QueueGuarantee.LINEARIZABLE).addAll(new FifoOrder(history).anomalies());
            return checker.report();
        }
        return guarantee == QueueGuarantee.LINEARIZABLE
                ? checker.report().plus(QueueModel.check(operations, limits))
                : checker.report();
    }

    private void match(QueueHistory.Element element) {
        List<RecordedOperation> deliveries = byCompletion(element.deliveries().stream());
        undelivered.addAll(
                byCompletion(element.enqueues().stream().filter(o -> o.span().isOk())).stream()
                        .skip(deliveries.size())
                        .toList());
        for (int i = 0; i < deliveries.size(); i++) {
            if (i < element.enqueues().size()
                    && !deliveries.get(i).span().precedes(element.enqueues().get(i).span()))
                continue;
            RecordedOperation delivery = deliveries.get(i);
            Supplier<String> returned =
                    () ->
                            delivery.describeWithEvents()
                                    + " returned "
                                    + element.value().abbreviated();
            if (i > 0) {
                add(
                        "duplicated",
                        QueueGuarantee.EXACTLY_ONCE,
                        () -> returned.get() + " more often than it was enqueued.",
                        List.of(element.enqueues().get(i - 1), deliveries.get(i - 1), delivery));
            } else if (element.failedEnqueues().isEmpty()
                    || delivery.span().precedes(element.failedEnqueues().getFirst().span())) {
                add(
                        "unexpected",
                        QueueGuarantee.AT_LEAST_ONCE,
                        () -> returned.get() + ", which nobody had begun to enqueue.",
                        List.of(delivery));
            } else {
                add(
                        "failed-enqueue",
                        QueueGuarantee.EXACTLY_ONCE,
                        () -> returned.get() + ", although its enqueue failed.",
                        List.of(element.failedEnqueues().getFirst(), delivery));
            }
            return;
        }
    }

    private static List<RecordedOperation> byCompletion(Stream<RecordedOperation> operations) {
        return operations.sorted(Comparator.comparingLong(o -> o.span().completed())).toList();
    }

    private void checkLost(RecordedOperation drain) {
        List<RecordedOperation> missing =
                undelivered.stream()
                        .filter(enqueue -> enqueue.span().precedes(drain.span()))
                        .toList();
        int uncertain = history.uncertain.size();
        if (missing.size() <= uncertain
                || history.uncertain.stream().anyMatch(QueueHistory::isDrain)) return;
        String reason =
                uncertain == 0
                        ? ""
                        : " Of "
                                + missing.size()
                                + " such elements, dequeues of unknown outcome can have taken only "
                                + uncertain
                                + ".";
        add(
                "lost",
                QueueGuarantee.AT_LEAST_ONCE,
                () ->
                        missing.getFirst().describeWithEvents()
                                + " was acknowledged and never delivered, although "
                                + drain.describeWithEvents()
                                + " left the queue empty."
                                + reason,
                List.of(missing.getFirst(), drain));
        counts.put("lost", missing.size() - uncertain);
    }

    private void add(
            String name,
            QueueGuarantee forbiddenFrom,
            Supplier<String> sentence,
            List<RecordedOperation> involved) {
        if (counts.merge(name, 1, Integer::sum) == 1)
            listFor(forbiddenFrom).add(Anomaly.of(name, List.of(sentence.get()), involved));
    }

    private List<Anomaly> listFor(QueueGuarantee forbiddenFrom) {
        return guarantee.compareTo(forbiddenFrom) >= 0 ? violations : allowed;
    }

    private AnomalyReport report() {
        List<ReportFigure> figures = new ArrayList<>();
        figures.add(
                ReportFigure.of(
                        "delivered-count",
                        history.elements.values().stream()
                                .mapToLong(element -> element.deliveries().size())
                                .sum()));
        figures.add(ReportFigure.of("undelivered-count", undelivered.size()));
        counts.forEach((name, count) -> figures.add(ReportFigure.of(name + "-count", count)));
        return new AnomalyReport(
                guarantee.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                violations,
                allowed,
                undecided(),
                figures);
    }

    /// Linearizability does not require that every element leaves the queue.
    private Optional<String> undecided() {
        if (undelivered.isEmpty() || guarantee == QueueGuarantee.LINEARIZABLE)
            return Optional.empty();
        return Optional.of(
                undelivered.getFirst().describeWithEvents()
                        + " was never delivered, but "
                        + (history.uncertain.isEmpty()
                                ? "it may still be in the queue; end the history with a :drain"
                                : "it may still be in the queue, or a dequeue of unknown outcome"
                                        + " took it"));
    }
}
