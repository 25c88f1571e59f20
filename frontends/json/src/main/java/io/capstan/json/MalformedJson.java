package io.capstan.json;

/// A text is no JSON, or is nested too deeply.
public final class MalformedJson extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isTooDeep;

    public MalformedJson(String message, boolean isTooDeep) {
        super(message, null, false, false);
        this.isTooDeep = isTooDeep;
    }

    public boolean isTooDeep() {
        return isTooDeep;
    }
}
