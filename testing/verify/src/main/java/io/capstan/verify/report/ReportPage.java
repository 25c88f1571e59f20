package io.capstan.verify.report;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.judge.RunRecord;
import java.util.List;
import java.util.Optional;

/// The report of a run as one self-contained HTML page: it loads nothing and has at most
/// [#MAX_BYTES].
///
/// All external text (keys, values, messages, the command) is escaped.
public final class ReportPage {
    /// Maximum size of a page. The limits on what it draws keep it far below.
    public static final int MAX_BYTES = 2 << 20;

    /// Maximum number of characters shown of one sentence, value or command.
    static final int MAX_TEXT = 2_000;

    private final RunRecord runRecord;
    private final RunMetadata facts;
    private final Optional<CounterexampleSection> contradiction;

    private ReportPage(RunRecord runRecord, RunMetadata facts) {
        this.runRecord = runRecord;
        this.facts = facts;
        this.contradiction =
                runRecord.verdict() instanceof RunVerdict.Violated broken
                        ? Optional.of(new CounterexampleSection(broken))
                        : Optional.empty();
    }

    public static String of(RunRecord runRecord, RunMetadata facts) {
        return new ReportPage(runRecord, facts).html();
    }

    private String html() {
        int nodes = facts.settings().nodes();
        int clients = facts.settings().clients();
        Optional<OperationSample.FocusRange> focus =
                contradiction.flatMap(CounterexampleSection::focus);
        OperationSample.SampleData data =
                new OperationSample(runRecord, focus).data(nodes, clients);
        RunStatistics figures = new RunStatistics(runRecord, facts);
        TimelineSections views = new TimelineSections(runRecord);
        HtmlBuilder out = new HtmlBuilder();
        head(out);
        out.raw("<main>");
        verdict(out);
        figures.numbers(out);
        contradiction.ifPresent(part -> part.draw(out));
        views.timeLine(out, nodes, clients);
        views.explorer(out, data, focus.isPresent());
        views.plots(out);
        figures.outcomes(out);
        figures.faults(out);
        reproduce(out);
        out.raw("</main><footer>").text(facts.version() + ", " + facts.startedAt());
        out.raw(". This page is self-contained: it loads nothing and sends nothing.</footer>");
        out.raw("<script type='application/json' id=data>" + data.json() + "</script>");
        out.raw("<script>" + PageScript.script() + "</script></body></html>\n");
        return out.toString();
    }

    private void head(HtmlBuilder out) {
        out.raw("<!doctype html><html lang=en><head><meta charset=utf-8>")
                .raw("<meta name=viewport content='width=device-width,initial-scale=1'>")
                .raw("<meta http-equiv=Content-Security-Policy content=\"default-src 'none';")
                .raw(" style-src 'unsafe-inline'; script-src 'unsafe-inline'\">")
                .raw("<meta name=color-scheme content='light dark'>")
                .element("title", "Capstan verify: " + runRecord.verdict().label())
                .raw(
                        "<style>"
                                + StyleSheet.sheet()
                                + "</style></head><body>"
                                + StyleSheet.patterns())
                .raw("<header><b>Capstan verify</b><nav aria-label=Sections>");
        if (contradiction.isPresent()) out.raw("<a href='#story'>Counter-example</a>");
        out.raw("<a href='#time'>Time line</a><a href='#plots'>Rate and latency</a>")
                .raw("<a href='#faults'>Faults</a><a href='#again'>Reproduce</a>")
                .raw("<button id=theme hidden>Light or dark</button></nav></header>");
    }

    private void verdict(HtmlBuilder out) {
        RunVerdict finding = runRecord.verdict();
        String mark =
                switch (finding) {
                    case RunVerdict.Valid _ -> "<path d='M17 31l9 9 17-20'/>";
                    case RunVerdict.Violated _ -> "<path d='M20 20l20 20M40 20L20 40'/>";
                    case RunVerdict.Unknown _ ->
                            "<path d='M22 24a8 8 0 1 1 11 7c-2 1-3 3-3 5'/><path d='M30 42.5v.1'/>";
                };
        String title =
                switch (finding) {
                    case RunVerdict.Valid _ -> "Valid: " + facts.expectedLevel() + " held";
                    case RunVerdict.Violated(String law, var _, var _, var _) -> "Violated: " + law;
                    case RunVerdict.Unknown _ -> "Unknown";
                };
        out.raw("<section class='verdict " + finding.label() + "'>")
                .raw("<svg viewBox='0 0 60 60' aria-hidden=true fill=none stroke=currentColor")
                .raw(" stroke-width=4.5 stroke-linecap=round stroke-linejoin=round>")
                .raw("<circle cx=30 cy=30 r=26 />" + mark + "</svg>")
                .element("h1", title)
                .element("p", HtmlBuilder.shortened(sentence(finding), MAX_TEXT))
                .raw("</section>");
        if (!facts.injectedDefect().isEmpty())
            out.raw("<p class=card><strong>Deliberately broken.</strong> ")
                    .text(facts.injectedDefect())
                    .raw("</p>");
        for (String note : runRecord.notes()) out.element("p class=lead", note);
    }

    private static String sentence(RunVerdict finding) {
        return finding instanceof RunVerdict.Violated(var _, List<String> story, var _, var _)
                        && !story.isEmpty()
                ? story.getFirst()
                : finding.sentence();
    }

    private void reproduce(HtmlBuilder out) {
        out.raw(
                        "<h2 id=again>Run it again</h2><p class=lead>The seed decides faults and"
                                + " operations. Real")
                .raw(
                        " machines add their own timing, so a second run is similar, not"
                                + " identical.</p>")
                .raw("<div class=card><pre id=command>")
                .text(HtmlBuilder.shortened(facts.command(), MAX_TEXT))
                .raw("</pre><button id=copy hidden>copy</button><p>")
                .text(facts.version() + "; begun " + facts.startedAt())
                .raw("</p><h3>What the table promises</h3><pre>")
                .text(facts.guaranteeCard())
                .raw("</pre></div>");
    }
}
