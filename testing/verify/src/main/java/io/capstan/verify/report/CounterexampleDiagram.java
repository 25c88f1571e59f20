package io.capstan.verify.report;

import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryOperation;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.Counterexample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Draws the counter-example: a row for each process, and a bar for each operation from its
/// invocation to its completion. The horizontal position shows the order of events, not their
/// distance in time.
final class CounterexampleDiagram {
    /// Maximum number of operations drawn; of more, the last ones.
    static final int MAX_DRAWN = 36;

    private static final double LEFT = 96;
    private static final double LANE = 62;
    private static final double BAR = 22;
    private static final int LONGEST_DEED = 40;

    private final List<HistoryOperation> operations;
    private final Optional<HistoryOperation> contradictingOperation;
    private final Map<Integer, Integer> ranks = new TreeMap<>();
    private final List<Value> lanes = new ArrayList<>();

    CounterexampleDiagram(Counterexample example) {
        List<HistoryOperation> all = example.operations();
        operations = all.subList(Math.max(0, all.size() - MAX_DRAWN), all.size());
        contradictingOperation =
                operations.stream()
                        .filter(o -> o.outcome() == OperationOutcome.OK)
                        .max(Comparator.comparingInt(HistoryOperation::completed));
        TreeSet<Integer> events = new TreeSet<>();
        for (HistoryOperation o : operations) {
            events.add(o.invoked());
            if (o.completed() != History.NEVER) events.add(o.completed());
            if (!lanes.contains(o.process())) lanes.add(o.process());
        }
        for (int event : events) ranks.put(event, ranks.size());
    }

    boolean isWhole(Counterexample example) {
        return example.operations().size() <= MAX_DRAWN;
    }

    private double x(int event) {
        double width = RunTimeline.WIDTH - LEFT - 30;
        int rank = event == History.NEVER ? ranks.size() : ranks.getOrDefault(event, 0);
        return LEFT + width * rank / Math.max(1, ranks.size());
    }

    String svg() {
        double bottom = 10 + lanes.size() * LANE;
        HtmlBuilder out = new HtmlBuilder();
        out.form(
                        "<svg class=plot viewBox='0 0 %.0f %.0f' role=img ",
                        RunTimeline.WIDTH, bottom + 24)
                .raw("aria-label='The operations of the counter-example by process'>");
        int[] drawn = new int[lanes.size()];
        for (int lane = 0; lane < lanes.size(); lane++) lane(out, lane);
        for (HistoryOperation o : operations) {
            int lane = lanes.indexOf(o.process());
            bar(out, o, 10 + lane * LANE, drawn[lane]++ % 2 == 0);
        }
        out.form(
                "<text class=tick style='text-anchor:start' x=%.1f y=%.1f>"
                        + "time runs to the right, in the order of events, not to scale</text>",
                LEFT, bottom + 16);
        return out.raw("</svg>").toString();
    }

    private void lane(HtmlBuilder out, int lane) {
        double y = 10 + lane * LANE;
        out.form("<text class=lane x=%.1f y=%.1f>process ", LEFT - 12, y + LANE / 2 + 4)
                .text(lanes.get(lane).toString())
                .raw("</text>");
        out.form(
                "<line class=rule x1=%.1f x2=%.1f y1=%.1f y2=%.1f />",
                LEFT, RunTimeline.WIDTH - 14, y + LANE / 2, y + LANE / 2);
    }

    private void bar(HtmlBuilder out, HistoryOperation o, double top, boolean above) {
        boolean bad =
                contradictingOperation.isPresent()
                        && contradictingOperation.get().index() == o.index();
        boolean open = o.completed() == History.NEVER;
        double x = x(o.invoked());
        double width = Math.max(8, x(o.completed()) - x);
        double y = top + (LANE - BAR) / 2;
        String style =
                bad
                        ? "culprit"
                        : open ? "open" : o.kind() == RegisterOperationKind.READ ? "read" : "write";
        String action = HtmlBuilder.shortened(o.description(), LONGEST_DEED);
        out.form(
                        "<g><rect class='bar %s' x=%.1f y=%.1f width=%.1f height=%.1f rx=5"
                                + " /><title>",
                        style, x, y, width, BAR)
                .text(o.description() + ", " + o.outcome().label())
                .raw("</title>");
        double labelY = above ? y - 5 : y + BAR + 13;
        out.form("<text class='%s' x=%.1f y=%.1f>", bad ? "cross" : "told", x, labelY)
                .raw(bad ? "✗ " : open ? "? " : "")
                .text(action)
                .raw("</text></g>");
    }
}
