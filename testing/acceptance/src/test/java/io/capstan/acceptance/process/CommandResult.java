package io.capstan.acceptance.process;

import static org.assertj.core.api.Assertions.assertThat;

/// What a `capstan` command returned and printed.
public record CommandResult(int exitCode, String out, String err) {
    /// Standard output; fails the test unless the command succeeded.
    public String output() {
        assertThat(exitCode).as("the exit code after%n%s%s", out, err).isZero();
        return out;
    }

    /// Both streams.
    public String text() {
        return out + err;
    }
}
