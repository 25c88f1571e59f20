package io.capstan.verify.report;

import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.RunRecord;
import io.capstan.verify.record.OutcomeCounts;
import java.util.Arrays;

/// Draws the whole run: the nodes with their faults at the top, and below them a row for each
/// client. A row is divided into columns; each shows the outcomes of the operations that ended in
/// its time.
final class RunTimeline {
    static final double WIDTH = 1160;
    static final double LEFT = 62;
    private static final double RIGHT_MARGIN = 14;
    private static final double ROW = 18;
    private static final double BAR = 11;

    /// Maximum number of cells in all rows; limits the size of the picture.
    private static final int MAX_CELLS = 12_000;

    private static final int MAX_COLUMNS = 380;

    private final RunRecord runRecord;
    private final int nodes;
    private final int clients;
    private final TimeAxis axis;
    private final int columns;
    private final OutcomeCounts[][] ended;
    private final boolean[][] busy;

    RunTimeline(RunRecord runRecord, int nodes, int clients) {
        this.runRecord = runRecord;
        this.nodes = nodes;
        this.clients = clients;
        this.axis = axis(runRecord);
        this.columns = Math.min(MAX_COLUMNS, MAX_CELLS / Math.max(1, clients));
        this.ended = new OutcomeCounts[clients][columns];
        for (OutcomeCounts[] row : ended) Arrays.fill(row, OutcomeCounts.NONE);
        this.busy = new boolean[clients][columns];
        for (RunHistory.Entry entry : runRecord.history().entries()) count(entry.operation());
    }

    /// The time axis from the start of the run to the last response.
    static TimeAxis axis(RunRecord runRecord) {
        long end = 1;
        for (RunHistory.Entry entry : runRecord.history().entries())
            end = Math.max(end, endOf(entry.operation()));
        return new TimeAxis(end, LEFT, WIDTH - LEFT - RIGHT_MARGIN);
    }

    static long endOf(ClientOperation operation) {
        return Math.max(operation.invokedNanos(), operation.completedNanos());
    }

    private void count(ClientOperation operation) {
        int row = operation.client() - 1;
        if (row < 0 || row >= clients) return;
        int from = column(operation.invokedNanos());
        int until = column(endOf(operation));
        for (int c = from; c <= until; c++) busy[row][c] = true;
        ended[row][until] = ended[row][until].with(operation.result());
    }

    private int column(long nanos) {
        return (int) Math.clamp(nanos * columns / axis.nanos(), 0L, columns - 1L);
    }

    String svg() {
        double top = nodes * FaultIntervalsPlot.ROW + 34;
        double bottom = top + clients * ROW;
        HtmlBuilder out = new HtmlBuilder();
        out.form("<svg class=plot viewBox='0 0 %.0f %.0f' role=img ", WIDTH, bottom + 26)
                .raw("aria-label='Faults on the nodes and operations of the clients over time'>");
        FaultIntervalsPlot bands = new FaultIntervalsPlot(runRecord.faults(), axis);
        out.raw("<text class=head x=0 y=11>nodes</text>");
        bands.rows(out, 18, nodes);
        out.form("<text class=head x=0 y=%.1f>clients</text>", top - 5);
        axis.draw(out, 16, bottom);
        bands.columns(out, 18, bottom);
        for (int row = 0; row < clients; row++) row(out, row, top + row * ROW);
        mark(out, runRecord.healedNanos(), "healed", 16, bottom);
        return out.raw("</svg>").toString();
    }

    private void mark(HtmlBuilder out, long nanos, String word, double top, double bottom) {
        if (nanos <= 0) return;
        double x = axis.x(nanos);
        out.form(
                "<line class=mark x1=%.1f x2=%.1f y1=%.1f y2=%.1f />"
                        + "<text class=marked x=%.1f y=11>%s</text>",
                x, x, top, bottom, x - 4, word);
    }

    private void row(HtmlBuilder out, int row, double y) {
        out.form("<text class=lane x=%.1f y=%.1f>c%d</text>", axis.left() - 10, y + 12, row + 1);
        StringBuilder waiting = new StringBuilder();
        BoxPaths boxes = new BoxPaths();
        for (int c = 0; c < columns; c++) cell(row, c, y, waiting, boxes);
        out.raw("<path class=waiting d='" + waiting + "'/>");
        boxes.draw(out);
    }

    private void cell(int row, int column, double y, StringBuilder waiting, BoxPaths boxes) {
        OutcomeCounts count = ended[row][column];
        double step = axis.width() / columns;
        double x = axis.left() + column * step;
        if (count.all() == 0) {
            if (busy[row][column]) waiting.append(BoxPaths.box(x, y + 2 + BAR / 2, step, 1.6));
            return;
        }
        double at = y + 2;
        for (OutcomeStyle look : OutcomeStyle.values()) {
            long these = RateAndLatencyPlots.of(count, look);
            if (these == 0) continue;
            // A failure must be visible even if it is one among many successes.
            double height = Math.max(look == OutcomeStyle.OK ? 0 : 3.5, BAR * these / count.all());
            height = Math.min(height, y + 2 + BAR - at);
            boxes.add(look, x, at, step - 0.4, height);
            at += height;
        }
    }
}
