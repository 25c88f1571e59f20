package io.capstan.verify.report;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/// Collects many small boxes into one SVG path per outcome, so that a picture of thousands of boxes
/// stays small.
final class BoxPaths {
    private final Map<OutcomeStyle, StringBuilder> paths = new EnumMap<>(OutcomeStyle.class);

    void add(OutcomeStyle look, double x, double y, double width, double height) {
        paths.computeIfAbsent(look, _ -> new StringBuilder()).append(box(x, y, width, height));
    }

    static String box(double x, double y, double width, double height) {
        return String.format(
                Locale.ROOT, "M%.1f %.1fh%.1fv%.1fh-%.1fz", x, y, width, height, width);
    }

    void draw(HtmlBuilder out) {
        paths.forEach(
                (look, path) -> out.raw("<path class='" + look.style() + "' d='" + path + "'/>"));
    }
}
