package io.capstan.kafka.transaction;

/// A partition or a consumer group that a transaction writes to.
public record Participant(String name, int partition) {
    public static Participant group(String name) {
        return new Participant(name, -1);
    }

    public boolean isGroup() {
        return partition < 0;
    }
}
