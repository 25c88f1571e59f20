package io.capstan.replication.paxos;

/// The slots from `first` to `last`, both included.
public record SlotRange(long first, long last) {
    boolean contains(long slot) {
        return first <= slot && slot <= last;
    }
}
