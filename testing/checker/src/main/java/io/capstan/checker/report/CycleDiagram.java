package io.capstan.checker.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Draws a cycle as SVG: the transactions one below the other, an arrow from each to the next, and
/// one from the last back to the first. The picture needs no style sheet.
public final class CycleDiagram {
    private static final int WIDTH = 760;
    private static final int MARGIN = 12;
    private static final int BOX_LEFT = 60;
    private static final int ARROW_X = 110;
    private static final int RETURN_X = 20;
    private static final int LINE_HEIGHT = 20;
    private static final int ARROW_LENGTH = 64;

    /// Characters in a line; a longer one is cut.
    private static final int MAX_CHARACTERS = 80;

    /// Steps shown in a box; the others are counted.
    private static final int MAX_STEPS = 8;

    private static final String INK = "#1f2933";

    private final StringBuilder shapes = new StringBuilder();
    private int top = MARGIN;

    private CycleDiagram() {}

    public static String svg(Anomaly.Cycle cycle) {
        CycleDiagram diagram = new CycleDiagram();
        List<Anomaly.Edge> edges = cycle.edges();
        for (int i = 0; i < edges.size(); i++) {
            diagram.box(edges.get(i).from());
            diagram.arrow(edges.get(i), i == edges.size() - 1);
        }
        return format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" width=\"%1$d\" height=\"%2$d\" viewBox=\"0 0 %1$d %2$d\" font-family=\"monospace\" font-size=\"13\"><title>%3$s</title>\n%4$s</svg>\n",
                WIDTH, diagram.top + MARGIN, Html.escape(cycle.caption()), diagram.shapes);
    }

    private void box(Anomaly.Operation operation) {
        List<String> steps = new ArrayList<>(operation.steps().stream().limit(MAX_STEPS).toList());
        int hidden = operation.steps().size() - steps.size();
        if (hidden > 0) steps.add("... and " + hidden + " more");
        int height = (steps.size() + 1) * LINE_HEIGHT + MARGIN;
        shapes.append(
                format(
                        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"6\" fill=\"#f5f7fa\" stroke=\"#9aa5b1\"/>\n",
                        BOX_LEFT, top, WIDTH - BOX_LEFT - MARGIN, height));
        text(
                BOX_LEFT + MARGIN,
                top + LINE_HEIGHT,
                INK,
                "bold",
                operation.title() + " (events " + operation.span().describe() + ")");
        for (int i = 0; i < steps.size(); i++) {
            text(BOX_LEFT + MARGIN, top + (i + 2) * LINE_HEIGHT, INK, "normal", steps.get(i));
        }
        top += height;
    }

    private void arrow(Anomaly.Edge edge, boolean returns) {
        String colour = colour(edge.kind());
        int bottom = top + ARROW_LENGTH;
        int firstBoxY = MARGIN + LINE_HEIGHT;
        String line =
                returns
                        ? format("V%d H%d V%d H%d", bottom, RETURN_X, firstBoxY, BOX_LEFT - 2)
                        : "V" + (bottom - 2);
        String head =
                returns
                        ? format("M%d %d l-11 -6 v12 z", BOX_LEFT, firstBoxY)
                        : format("M%d %d l-6 -11 h12 z", ARROW_X, bottom);
        shapes.append(
                format(
                        "<path d=\"M%d %d %s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/><path d=\"%s\" fill=\"%s\"/>\n",
                        ARROW_X, top, line, colour, head, colour));
        int labelY = top + LINE_HEIGHT + MARGIN / 2;
        text(
                ARROW_X + MARGIN,
                labelY,
                colour,
                "bold",
                edge.kind() + (edge.key().isNil() ? "" : " on key " + edge.key()));
        text(ARROW_X + MARGIN, labelY + LINE_HEIGHT, INK, "normal", edge.reason());
        top = bottom;
    }

    private static String colour(String kind) {
        if (kind.endsWith("rw")) return "#b42318";
        return kind.startsWith("w") ? "#175cd3" : "#52606d";
    }

    private void text(int x, int y, String colour, String weight, String text) {
        String shown =
                text.codePointCount(0, text.length()) <= MAX_CHARACTERS
                        ? text
                        : text.substring(0, text.offsetByCodePoints(0, MAX_CHARACTERS - 3)) + "...";
        shapes.append(
                format(
                        "<text x=\"%d\" y=\"%d\" fill=\"%s\" font-weight=\"%s\">%s</text>\n",
                        x, y, colour, weight, Html.escape(shown)));
    }

    private static String format(String template, Object... arguments) {
        return String.format(Locale.ROOT, template, arguments);
    }
}
