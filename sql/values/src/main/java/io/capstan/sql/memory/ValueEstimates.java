package io.capstan.sql.memory;

/// How much heap an array or a JSON value will need that is built from a text. That can be thirty
/// times the text, so the node must agree before the value exists.
public final class ValueEstimates {
    /// A shorter text is not worth a look.
    private static final int MIN_LENGTH = 1 << 10;

    /// The objects of one element, and of its text while it is converted.
    private static final int ELEMENT_BYTES = 96;

    /// The limits on one value stop it before it needs more.
    private static final long MAX_BYTES = 384 << 20;

    private ValueEstimates() {}

    /// For the text of an array or of JSON.
    public static long ofParsed(String text) {
        if (text.length() < MIN_LENGTH) return 0;
        long elements = text.chars().filter(c -> ",:[{".indexOf(c) >= 0).count();
        return estimate(text, elements);
    }

    /// For a text that is split at separators that are not known here.
    public static long ofSplit(String text) {
        return text.length() < MIN_LENGTH ? 0 : estimate(text, text.length() / 4);
    }

    private static long estimate(String text, long elements) {
        return Math.min(MAX_BYTES, 2L * text.length() + elements * ELEMENT_BYTES);
    }
}
