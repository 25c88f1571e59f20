package io.capstan.verify.report;

import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.record.FaultInterval;
import java.util.List;
import java.util.Locale;

/// Draws the faults over time: a row for each node with its faults, and pale columns that mark the
/// same times in the picture below.
final class FaultIntervalsPlot {
    static final double ROW = 30;
    private static final double HALF = 13;
    private static final double LETTER = 6.2;

    /// Maximum number of faults drawn; the table of faults shows more.
    static final int MAX_DRAWN = 600;

    private final List<FaultInterval> bands;
    private final TimeAxis axis;

    FaultIntervalsPlot(List<FaultInterval> bands, TimeAxis axis) {
        this.bands = bands.subList(0, Math.min(bands.size(), MAX_DRAWN));
        this.axis = axis;
    }

    /// Draws the pale columns.
    void columns(HtmlBuilder out, double top, double bottom) {
        for (FaultInterval band : bands) {
            double x = axis.x(band.fromNanos());
            out.form(
                    "<rect class='column %s' x=%.1f y=%.1f width=%.1f height=%.1f />",
                    lane(band), x, top, Math.max(1, axis.x(band.untilNanos()) - x), bottom - top);
        }
    }

    /// Draws the rows; returns their lower edge.
    double rows(HtmlBuilder out, double top, int nodes) {
        for (int node = 1; node <= nodes; node++) {
            double y = top + (node - 1) * ROW;
            out.form("<text class=lane x=%.1f y=%.1f>n%d</text>", axis.left() - 10, y + 18, node);
            out.form(
                    "<line class=rule x1=%.1f x2=%.1f y1=%.1f y2=%.1f />",
                    axis.left(), axis.right(), y + ROW - 1, y + ROW - 1);
        }
        for (FaultInterval band : bands) for (int node : band.nodes()) block(out, band, node, top);
        return top + nodes * ROW;
    }

    private void block(HtmlBuilder out, FaultInterval band, int node, double top) {
        boolean network = band.kind().lane() == FaultKind.Lane.NETWORK;
        double x = axis.x(band.fromNanos());
        double width = Math.max(3, axis.x(band.untilNanos()) - x);
        double y = top + (node - 1) * ROW + (network ? HALF + 2 : 1);
        out.form(
                        "<g><rect class='block %s' x=%.1f y=%.1f width=%.1f height=%.1f rx=2 /><title>",
                        lane(band), x, y, width, HALF)
                .text(describe(band))
                .raw("</title>");
        String word = band.kind().label();
        String said = width > word.length() * LETTER + 4 ? word : word.substring(0, 1);
        if (width > LETTER + 3)
            out.form("<text class=inblock x=%.1f y=%.1f>%s</text>", x + 3, y + 10, said);
        out.raw("</g>");
    }

    static String lane(FaultInterval band) {
        return band.kind().lane() == FaultKind.Lane.NETWORK ? "network" : "process";
    }

    static String describe(FaultInterval band) {
        return String.format(
                Locale.ROOT,
                "%.2f s to %.2f s: %s; %s",
                band.fromNanos() / 1e9,
                band.untilNanos() / 1e9,
                band.description(),
                band.effect());
    }
}
