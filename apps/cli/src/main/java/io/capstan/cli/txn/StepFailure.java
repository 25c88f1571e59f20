package io.capstan.cli.txn;

/// A valid step cannot go on with the rows that it found. The transaction is rolled back.
final class StepFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StepFailure(String message) {
        super(message, null, false, false);
    }
}
