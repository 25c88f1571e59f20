package io.capstan.checker.report;

import java.util.List;

/// The result of a check as one HTML page, without scripts or other files.
public final class VerdictPage {
    private static final String HEAD =
            """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <style>
            body { font: 16px/1.5 system-ui, sans-serif; color: #1f2933; background: #fff;
                   max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
            h1 { font-size: 1.4rem }
            pre { white-space: pre-wrap; overflow-wrap: anywhere; background: #f5f7fa; padding: 1rem }
            svg { max-width: 100%; height: auto }
            </style>
            """;

    private VerdictPage() {}

    /// Builds the page.
    ///
    /// @param text the verdict in words; its first line is the heading
    public static String html(List<String> text, List<Anomaly> violations, List<Anomaly> allowed) {
        StringBuilder page = new StringBuilder(HEAD);
        page.append(Html.element("title", text.getFirst()))
                .append(Html.element("h1", text.getFirst()));
        if (text.size() > 1)
            page.append(Html.element("pre", String.join("\n", text.subList(1, text.size()))));
        violations.forEach(anomaly -> section(page, anomaly.name(), anomaly));
        allowed.forEach(anomaly -> section(page, anomaly.name() + " (allowed)", anomaly));
        return page.append("</html>\n").toString();
    }

    private static void section(StringBuilder page, String heading, Anomaly anomaly) {
        page.append(Html.element("h2", heading));
        for (Anomaly.Cycle cycle : anomaly.cycles()) {
            page.append(Html.element("p", cycle.caption() + ":")).append(CycleDiagram.svg(cycle));
        }
        page.append(Html.element("pre", String.join("\n", anomaly.lines())));
    }
}
