package io.capstan.verify.report;

import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.RunRecord;
import io.capstan.verify.record.FaultInterval;
import io.capstan.verify.record.OutcomeCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The run in numbers and tables: operations, outcomes, latencies, errors and faults.
final class RunStatistics {
    private static final int MAX_REASONS = 12;
    private static final int MAX_FAULT_ROWS = 1_000;

    private final RunRecord runRecord;
    private final RunMetadata facts;

    RunStatistics(RunRecord runRecord, RunMetadata facts) {
        this.runRecord = runRecord;
        this.facts = facts;
    }

    void numbers(HtmlBuilder out) {
        OutcomeCounts reads = OutcomeCounts.of(runRecord.history(), true);
        OutcomeCounts writes = OutcomeCounts.of(runRecord.history(), false);
        OutcomeCounts all = reads.plus(writes);
        List<Long> latencies = new ArrayList<>();
        for (RunHistory.Entry entry : runRecord.history().entries())
            if (OutcomeStyle.of(entry.operation().result()).compareTo(OutcomeStyle.MISMATCH) <= 0)
                latencies.add(
                        entry.operation().completedNanos() - entry.operation().invokedNanos());
        latencies.sort(null);
        out.raw("<dl class=facts>");
        fact(out, "operations", grouped(all.all()), grouped(reads.all()) + " reads");
        fact(out, "answered", percent(all.answered()), grouped(all.ok()) + " ok");
        fact(out, "unknown", grouped(all.unknown()), grouped(all.refused()) + " refused");
        fact(out, "median", millis(TimeSeries.at(latencies, 0.5)), "");
        fact(out, "99 %", millis(TimeSeries.at(latencies, 0.99)), "");
        fact(out, "faults", grouped(runRecord.faults().size()), "");
        fact(out, "served again after", served(), "");
        fact(out, "seed", Long.toString(facts.settings().seed()), facts.workload());
        out.raw("</dl>");
    }

    private String served() {
        return runRecord.healedNanos() == 0
                ? "–"
                : String.format(
                        Locale.ROOT,
                        "%.2f s",
                        (runRecord.servedNanos() - runRecord.healedNanos()) / 1e9);
    }

    private static void fact(HtmlBuilder out, String name, String value, String more) {
        out.raw("<div>").element("dt", name).raw("<dd>").text(value);
        if (!more.isEmpty()) out.raw(" ").element("small", more);
        out.raw("</dd></div>");
    }

    static String grouped(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * share);
    }

    private static String millis(double value) {
        return value < 0 ? "–" : String.format(Locale.ROOT, "%.1f ms", value);
    }

    void outcomes(HtmlBuilder out) {
        out.raw("<h2>Outcomes</h2><div class=card><table><thead><tr><th scope=col>");
        for (OutcomeStyle look : OutcomeStyle.values())
            out.raw("<th scope=col class=n>").text(look.symbol() + " " + look.label());
        out.raw("<th scope=col class=n>all</tr></thead><tbody>");
        count(out, "reads", OutcomeCounts.of(runRecord.history(), true));
        count(out, "writes", OutcomeCounts.of(runRecord.history(), false));
        out.raw("</tbody></table>");
        Map<String, Integer> reasons = new TreeMap<>();
        for (RunHistory.Entry entry : runRecord.history().entries())
            if (!entry.reason().isEmpty())
                reasons.merge(HtmlBuilder.shortened(entry.reason(), 200), 1, Integer::sum);
        if (!reasons.isEmpty()) reasons(out, reasons);
        out.raw("</div>");
    }

    private static void count(HtmlBuilder out, String name, OutcomeCounts count) {
        out.raw("<tr><th scope=row>").text(name);
        for (OutcomeStyle look : OutcomeStyle.values())
            out.raw("<td class=n>").text(grouped(RateAndLatencyPlots.of(count, look)));
        out.raw("<td class=n>").text(grouped(count.all())).raw("</tr>");
    }

    private static void reasons(HtmlBuilder out, Map<String, Integer> reasons) {
        out.raw(
                        "<details><summary>Why operations did not succeed, as reported to the"
                                + " clients</summary>")
                .raw("<table><tbody>");
        reasons.entrySet().stream()
                .sorted((a, b) -> Integer.compare(b.getValue(), a.getValue()))
                .limit(MAX_REASONS)
                .forEach(e ->
                        out.raw("<tr><td class=n>")
                                .text(grouped(e.getValue()))
                                .raw("<td>")
                                .text(e.getKey())
                                .raw("</tr>"));
        out.raw("</tbody></table></details>");
    }

    void faults(HtmlBuilder out) {
        out.raw("<h2 id=faults>Faults</h2><p class=lead>Each fault, its nodes and its effect.</p>");
        out.raw(
                        "<div class=card><div class=tall tabindex=0><table><thead><tr><th scope=col"
                                + " class=n>at<th scope=col class=n>for")
                .raw("<th scope=col>fault<th scope=col>effect</tr></thead><tbody>");
        List<FaultInterval> bands = runRecord.faults();
        for (FaultInterval band : bands.subList(0, Math.min(bands.size(), MAX_FAULT_ROWS)))
            out.form(
                            "<tr><td class=n>%.2f s<td class=n>%.2f s<td>",
                            band.fromNanos() / 1e9, (band.untilNanos() - band.fromNanos()) / 1e9)
                    .text(band.description())
                    .raw("<td>")
                    .text(band.effect())
                    .raw("</tr>");
        out.raw("</tbody></table></div>");
        if (bands.isEmpty()) out.raw("<p class=muted>No faults were requested.</p>");
        out.raw("</div>");
    }
}
