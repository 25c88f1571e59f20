package io.capstan.core.transaction;

/// One attempt to commit a transaction. The client starts the next one only when this one can no
/// longer commit, so at most one attempt commits.
public record Attempt(TransactionId transaction, int number) implements Comparable<Attempt> {
    public static Attempt first(TransactionId transaction) {
        return new Attempt(transaction, 1);
    }

    /// Stands for all attempts: it has committed if one of them has, and aborting it aborts all.
    public static Attempt all(TransactionId transaction) {
        return new Attempt(transaction, Integer.MAX_VALUE);
    }

    public Attempt next() {
        return new Attempt(transaction, number + 1);
    }

    @Override
    public int compareTo(Attempt other) {
        int byAge = transaction.compareTo(other.transaction);
        return byAge != 0 ? byAge : Integer.compare(number, other.number);
    }
}
