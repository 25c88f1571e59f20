package io.capstan.verify.live.soak;

/// One thread's part of a [MixedLoad].
interface LoadClient {
    /// The cluster has lost or invented a write.
    final class WrongAnswer extends RuntimeException {
        private static final long serialVersionUID = 1;

        WrongAnswer(String message) {
            super(message);
        }
    }

    /// Closes the present connection, if there is one. The next call uses the next node.
    void disconnect();

    /// One operation or transaction.
    void step();

    /// Reads back all that it has written.
    void verify();
}
