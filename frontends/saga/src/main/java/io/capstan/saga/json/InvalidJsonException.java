package io.capstan.saga.json;

/// Says why a text is no value. It quotes nothing, because the text may hold secrets.
public final class InvalidJsonException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;

    InvalidJsonException(int line, String problem) {
        super(problem, null, false, false);
        this.line = line;
    }

    public int line() {
        return line;
    }
}
