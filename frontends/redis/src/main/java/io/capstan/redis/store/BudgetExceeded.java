package io.capstan.redis.store;

import io.capstan.redis.resp.Reply;

/// Ends a command or transaction that has used more than its budget. All that it has changed is
/// taken back, and its client gets the error.
public final class BudgetExceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String text;

    /// `text` begins with the code, and is the same on every replica.
    public BudgetExceeded(String text) {
        super(text, null, false, false);
        this.text = text;
    }

    public Reply.Failure reply() {
        return new Reply.Failure(text);
    }
}
