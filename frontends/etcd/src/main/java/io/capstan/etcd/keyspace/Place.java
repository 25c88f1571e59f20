package io.capstan.etcd.keyspace;

/// The place of a change in the history: its revision, and its order in that revision.
public record Place(long revision, long order) {
    static final Place NONE = new Place(0, 0);

    public static Place startOf(long revision) {
        return new Place(revision, 0);
    }

    Place next() {
        return new Place(revision, order + 1);
    }
}
