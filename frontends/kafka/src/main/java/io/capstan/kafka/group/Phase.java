package io.capstan.kafka.group;

/// Where a group is between two assignments.
public enum Phase {
    EMPTY("Empty"),
    /// Its members must join again.
    JOINING("PreparingRebalance"),
    /// It has a new generation, whose leader has not sent the assignment yet.
    ASSIGNING("CompletingRebalance"),
    STABLE("Stable");

    private final String word;

    Phase(String word) {
        this.word = word;
    }

    /// Kafka's name.
    public String word() {
        return word;
    }
}
