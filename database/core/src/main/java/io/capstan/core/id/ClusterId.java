package io.capstan.core.id;

/// The id of a cluster, drawn at random when the cluster is bootstrapped. A node refuses frames
/// from another cluster. 0 means that the cluster is not known yet, as in a client's first frame.
public record ClusterId(long value) implements Comparable<ClusterId> {
    public static final ClusterId UNKNOWN = new ClusterId(0);

    @Override
    public int compareTo(ClusterId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return "k" + Long.toUnsignedString(value);
    }
}
