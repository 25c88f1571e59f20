package io.capstan.operatorsim.cluster;

/// The product has said beforehand, in these words, that an operation is not possible on a table.
public final class Refusal extends RuntimeException {
    public Refusal(String reason) {
        super(reason, null, false, false);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
