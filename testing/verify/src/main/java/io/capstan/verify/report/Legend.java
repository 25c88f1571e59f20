package io.capstan.verify.report;

/// The legends of the page's pictures.
final class Legend {
    private Legend() {}

    /// The legend of outcomes and faults.
    static void outcomes(HtmlBuilder out) {
        out.raw("<ul class=legend>");
        for (OutcomeStyle look : OutcomeStyle.values())
            out.raw("<li>" + swatch(look.style()) + look.symbol() + " " + look.label() + "</li>");
        out.raw("<li>" + swatch("block process") + "process fault</li>");
        out.raw("<li>" + swatch("block network") + "link fault</li></ul>");
    }

    /// A sample of a fill.
    static String swatch(String style) {
        return "<svg viewBox='0 0 22 13' aria-hidden=true><rect class='"
                + style
                + "' x=1 y=1 width=20 height=11 rx=2 /></svg>";
    }

    /// A sample of a line.
    static String stroke(String style) {
        return "<svg viewBox='0 0 22 13' aria-hidden=true><path class='line "
                + style
                + "' d='M1 7h20'/></svg>";
    }
}
