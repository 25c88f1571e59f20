package io.capstan.verify.report;

import io.capstan.checker.history.HistoryOperation;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.CycleDiagram;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.judge.TimedCounterexample;
import java.util.List;
import java.util.Optional;

/// The page's section on a violation: the explanation, and the counter-example as a picture and as
/// a table.
final class CounterexampleSection {
    private static final int MAX_LISTED = 60;

    private final RunVerdict.Violated broken;

    CounterexampleSection(RunVerdict.Violated broken) {
        this.broken = broken;
    }

    void draw(HtmlBuilder out) {
        out.raw("<h2 id=story>Counter-example</h2><p class=lead>");
        out.text("The smallest part found that violates " + broken.guarantee() + ", in words");
        out.raw(
                broken.counterexample().isPresent() || !broken.cycles().isEmpty()
                        ? " and as a picture.</p>"
                        : ".</p>");
        out.raw("<div class=card><ol class=story>");
        List<String> told = broken.explanation();
        for (int i = 0; i < Math.min(told.size(), MAX_LISTED); i++) {
            String style =
                    i == 0 ? " class=first" : told.get(i).startsWith("  ") ? " class=deed" : "";
            out.raw("<li" + style + ">")
                    .text(HtmlBuilder.shortened(told.get(i).strip(), ReportPage.MAX_TEXT))
                    .raw("</li>");
        }
        if (told.size() > MAX_LISTED) out.form("<li>… and %d more</li>", told.size() - MAX_LISTED);
        out.raw("</ol>");
        if (broken.counterexample().isPresent()) picture(out, broken.counterexample().get());
        for (Anomaly.Cycle cycle : broken.cycles())
            if (cycle.edges().size() <= MAX_LISTED)
                out.raw(
                        "<div class='scroll cycle' tabindex=0>"
                                + CycleDiagram.svg(cycle)
                                + "</div>");
        out.raw("</div>");
    }

    private static void picture(HtmlBuilder out, TimedCounterexample proof) {
        Counterexample why = proof.example();
        CounterexampleDiagram diagram = new CounterexampleDiagram(why);
        out.raw("<div class=scroll tabindex=0>" + diagram.svg() + "</div>");
        if (!diagram.isWhole(why))
            out.form(
                    "<p class=muted>The last %d of %d operations are drawn.</p>",
                    CounterexampleDiagram.MAX_DRAWN, why.operations().size());
        out.raw("<ul class=legend><li>")
                .raw(Legend.swatch("bar write") + "write</li><li>")
                .raw(Legend.swatch("bar read") + "read</li><li>" + Legend.swatch("bar open"))
                .raw("? outcome unknown, may take effect at any time</li><li>")
                .raw(Legend.swatch("bar culprit") + "✗ contradicts the others</li></ul>");
        out.raw(
                        "<details><summary>The same as a table, with times</summary><div class=tall"
                                + " tabindex=0><table>")
                .raw("<thead><tr><th scope=col>process<th scope=col>operation<th scope=col>outcome")
                .raw("<th scope=col>began<th scope=col>ended</tr></thead><tbody>");
        List<HistoryOperation> operations = why.operations();
        for (int i = 0; i < Math.min(operations.size(), MAX_LISTED); i++)
            row(out, operations.get(i), proof.operations().get(i));
        out.raw("</tbody></table></div></details>");
    }

    private static void row(
            HtmlBuilder out,
            HistoryOperation o,
            io.capstan.recording.operation.ClientOperation timed) {
        out.raw("<tr><td>").text(o.process().toString()).raw("<td>");
        out.text(HtmlBuilder.shortened(o.description(), ReportPage.MAX_TEXT))
                .raw("<td>")
                .text(o.outcome().label());
        out.form(
                "<td>%.6f s<td>%.6f s</tr>",
                timed.invokedNanos() / 1e9, RunTimeline.endOf(timed) / 1e9);
    }

    /// The range that the time line shows first: around the counter-example.
    Optional<OperationSample.FocusRange> focus() {
        List<io.capstan.recording.operation.ClientOperation> operations =
                broken.counterexample().map(TimedCounterexample::operations).orElse(List.of());
        if (operations.isEmpty()) return Optional.empty();
        long from = Long.MAX_VALUE;
        long until = 0;
        String key = "";
        for (io.capstan.recording.operation.ClientOperation timed : operations) {
            from = Math.min(from, timed.invokedNanos());
            until = Math.max(until, RunTimeline.endOf(timed));
            key = timed.key();
        }
        long margin = Math.max(2_000_000, (until - from) / 12);
        return Optional.of(
                new OperationSample.FocusRange(key, Math.max(0, from - margin), until + margin));
    }
}
