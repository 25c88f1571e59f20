package io.capstan.cli.common;

/// The exit codes of the command.
///
/// The first three match Jepsen's: valid, invalid, unknown. The last two are from BSD's `sysexits`.
public final class ExitCode {
    /// Done, or found valid.
    public static final int OK = 0;

    /// Failed, or found to violate a guarantee.
    public static final int FAILED = 1;

    /// Unknown: a request with an unknown outcome, or a check that exceeded its limits.
    public static final int UNKNOWN = 2;

    /// The command line is invalid; nothing was done.
    public static final int USAGE = 64;

    /// A defect in Capstan itself.
    public static final int INTERNAL = 70;

    private ExitCode() {}
}
