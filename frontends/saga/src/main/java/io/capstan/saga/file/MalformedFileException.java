package io.capstan.saga.file;

/// What is wrong with a file, and in which line, counted from 1.
public final class MalformedFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int line;

    MalformedFileException(int line, String problem) {
        super(problem, null, false, false);
        this.line = line;
    }

    public int line() {
        return line;
    }
}
