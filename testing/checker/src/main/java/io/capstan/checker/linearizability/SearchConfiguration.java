package io.capstan.checker.linearizability;

import java.util.Arrays;

/// One possible explanation of the history so far: the current value of the register and, for each
/// open operation, whether it has taken effect.
///
/// An open operation is *used* (it took effect visibly), *free* (it need not take effect any more,
/// but may), or neither (it must take effect before it completes). Used and free exclude each
/// other.
final class SearchConfiguration {
    /// Heap of one configuration without its words.
    private static final long BYTES = 80;

    final int state;
    final long[] used;
    final long[] free;

    SearchConfiguration(int state, long[] used, long[] free) {
        this.state = state;
        this.used = used;
        this.free = free;
    }

    SearchConfiguration copy(int newState) {
        return new SearchConfiguration(newState, used.clone(), free.clone());
    }

    SearchConfiguration without(long[] slots) {
        SearchConfiguration c = copy(state);
        BitSets.removeAll(c.used, slots);
        BitSets.removeAll(c.free, slots);
        return c;
    }

    SearchConfiguration widened(int words) {
        return new SearchConfiguration(
                state, Arrays.copyOf(used, words), Arrays.copyOf(free, words));
    }

    boolean isUsed(int slot) {
        return BitSets.has(used, slot);
    }

    boolean isFree(int slot) {
        return BitSets.has(free, slot);
    }

    /// Whether every continuation that the other configuration allows is also allowed by this one.
    ///
    /// A free operation dominates the other two states, because it may be left out or used. A used
    /// read dominates one that is not placed yet.
    boolean dominates(SearchConfiguration other, long[] reads) {
        if (state != other.state) {
            return false;
        }
        for (int w = 0; w < used.length; w++) {
            long differs = used[w] ^ other.used[w];
            long excused = free[w] | (reads[w] & used[w]);
            if ((differs & ~excused) != 0 || (other.free[w] & ~free[w]) != 0) {
                return false;
            }
        }
        return true;
    }

    long bytes() {
        return BYTES + 16L * used.length;
    }

    @Override
    public boolean equals(Object object) {
        return object instanceof SearchConfiguration other
                && state == other.state
                && Arrays.equals(used, other.used)
                && Arrays.equals(free, other.free);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * state + Arrays.hashCode(used)) + Arrays.hashCode(free);
    }
}
