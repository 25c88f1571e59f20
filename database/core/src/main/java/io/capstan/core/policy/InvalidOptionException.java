package io.capstan.core.policy;

/// Ends the parsing of a table's options. It never leaves [ProtocolRegistry], which returns its
/// content as a [PolicyCheck.Refused].
public final class InvalidOptionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient PolicyCheck.Refused result;

    InvalidOptionException(String reason, String nearest) {
        super(reason, null, false, false);
        result = new PolicyCheck.Refused(reason, nearest);
    }
}
