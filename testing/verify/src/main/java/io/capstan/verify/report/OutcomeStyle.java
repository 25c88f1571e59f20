package io.capstan.verify.report;

import io.capstan.recording.operation.ClientOperation;

/// The appearance of an outcome: a style class, a symbol and a word, so that colour is never the
/// only difference.
enum OutcomeStyle {
    OK("ok", "●", "ok"),
    MISMATCH("mismatch", "◐", "found another value"),
    REFUSED("refused", "▨", "refused"),
    UNKNOWN("unknown", "?", "unknown");

    private final String style;
    private final String symbol;
    private final String label;

    OutcomeStyle(String style, String sign, String word) {
        this.style = style;
        this.symbol = sign;
        this.label = word;
    }

    static OutcomeStyle of(ClientOperation.Result result) {
        return switch (result) {
            case OK -> OK;
            case MISMATCH -> MISMATCH;
            case REFUSED -> REFUSED;
            case UNKNOWN, PENDING -> UNKNOWN;
        };
    }

    String style() {
        return style;
    }

    String symbol() {
        return symbol;
    }

    String label() {
        return label;
    }
}
