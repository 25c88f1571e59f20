package io.capstan.transfer.read;

/// A line of an input that is no row, or could be two different ones. The message names the line,
/// what is wrong with it and what to do.
public final class MalformedRow extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long line;
    private final String problem;

    MalformedRow(long line, String problem) {
        super("line " + line + ": " + problem, null, false, false);
        this.line = line;
        this.problem = problem;
    }

    /// With the place in a file: `rows.tsv:7: no tab; …`.
    public String in(String file) {
        return file + ":" + line + ": " + problem;
    }
}
