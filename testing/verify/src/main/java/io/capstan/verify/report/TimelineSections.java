package io.capstan.verify.report;

import io.capstan.verify.judge.RunRecord;

/// The page's sections that show the run over time: the overview, single operations, and rates and
/// latencies.
final class TimelineSections {
    private final RunRecord runRecord;

    TimelineSections(RunRecord runRecord) {
        this.runRecord = runRecord;
    }

    void timeLine(HtmlBuilder out, int nodes, int clients) {
        out.raw("<h2 id=time>The run</h2><p class=lead>Above, the nodes and their faults; below,")
                .raw(
                        " a row for each client. A column shows the outcomes of the operations that"
                                + " ended then;")
                .raw(
                        " a thin line shows that the client waited.</p><div class=card><div"
                                + " class=scroll tabindex=0>")
                .raw(new RunTimeline(runRecord, nodes, clients).svg())
                .raw("</div>");
        Legend.outcomes(out);
        out.raw("</div>");
    }

    void explorer(HtmlBuilder out, OperationSample.SampleData data, boolean focused) {
        int all = runRecord.history().entries().size();
        String share =
                data.operations() < all
                        ? RunStatistics.grouped(data.operations())
                                + " of "
                                + RunStatistics.grouped(all)
                                + " operations are included."
                        : "All " + RunStatistics.grouped(all) + " operations are included.";
        out.raw("<div id=explorer class=card hidden><div class=controls>")
                .raw("<button data-do=left aria-label='Earlier'>←</button>")
                .raw("<button data-do=right aria-label='Later'>→</button>")
                .raw("<button data-do=in aria-label='Zoom in'>+</button>")
                .raw("<button data-do=out aria-label='Zoom out'>−</button>")
                .raw("<button data-do=all>whole run</button>");
        if (focused) out.raw("<button data-do=bad>counter-example</button>");
        out.raw("<label>key <select id=key><option value=-1>all</option></select></label>")
                .raw("<span id=range class=muted aria-live=polite></span></div>")
                .raw("<div id=stage class=scroll tabindex=0 role=group")
                .raw(
                        " aria-label='Operations; arrow keys move and choose, plus and minus"
                                + " zoom'></div>")
                .raw(
                        "<p id=picked class=muted aria-live=polite>Choose an operation: click it,"
                                + " or focus")
                .raw(
                        " the picture and use <kbd>↓</kbd> <kbd>↑</kbd>; <kbd>←</kbd> <kbd>→</kbd>"
                                + " move,")
                .raw(" <kbd>+</kbd> <kbd>−</kbd> zoom. ")
                .text(share)
                .raw("</p><details id=inview><summary>The operations in view as a table</summary>")
                .raw("<div id=rows class=tall tabindex=0></div></details></div>");
    }

    void plots(HtmlBuilder out) {
        TimeAxis axis = RunTimeline.axis(runRecord);
        RateAndLatencyPlots plots =
                new RateAndLatencyPlots(
                        TimeSeries.of(runRecord.history(), axis), axis, runRecord.faults());
        out.raw(
                        "<h2 id=plots>Rate and latency</h2><p class=lead>Operations per second by"
                                + " outcome, and the")
                .raw(" latency of answered operations. Pale columns are faults.</p>")
                .raw("<div class=card><div class=scroll tabindex=0>" + plots.rate() + "</div>");
        Legend.outcomes(out);
        out.raw("</div><div class=card><div class=scroll tabindex=0>" + plots.latency() + "</div>")
                .raw(
                        "<ul class=legend><li>"
                                + Legend.stroke("median")
                                + "median</li><li>"
                                + Legend.stroke("high"))
                .raw("99th percentile</li><li>" + Legend.stroke("most") + "longest</li></ul>")
                .raw("<details><summary>Both as a table</summary><div class=tall tabindex=0>")
                .raw(plots.table() + "</div></details></div>");
    }
}
