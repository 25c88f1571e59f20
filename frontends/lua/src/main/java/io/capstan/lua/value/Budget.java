package io.capstan.lua.value;

/// The steps and bytes that one run may still spend.
///
/// Invariants
/// 1. Work is charged before it is done.
/// 2. A charge depends only on values: never on a cache, on the identity of a string, or on the
///    garbage collector. So bytes are never given back, and all replicas stop at the same step.
///
/// A step is one instruction, or other work that takes about as long.
public final class Budget {
    /// No string is longer, whatever the budget. Making a longer one is a Lua error.
    public static final int MAX_STRING_BYTES = 512 << 20;

    private static final int STRING_HEADER_BYTES = 40;
    private static final int SCANNED_BYTES_PER_STEP = 16;

    private final boolean followsReference;
    private long steps;
    private long bytes;
    private int objects;

    public Budget(long steps, long bytes) {
        this(steps, bytes, true);
    }

    public Budget(long steps, long bytes, boolean followsReference) {
        this.followsReference = followsReference;
        this.steps = steps;
        this.bytes = bytes;
    }

    /// For work whose size is bounded in another way, such as building a library.
    public static Budget unlimited() {
        return new Budget(Long.MAX_VALUE, Long.MAX_VALUE, false);
    }

    /// Whether the run chooses as the reference interpreter does where Lua's manual allows several
    /// results: the length of a table with holes, and the order of ties in a sort. Runs that were
    /// logged without this must keep their results and charges.
    public boolean followsReference() {
        return followsReference;
    }

    public long remainingSteps() {
        return steps;
    }

    public long remainingBytes() {
        return bytes;
    }

    public void step() {
        steps(1);
    }

    public void steps(long count) {
        if (count > steps) throw new BudgetExceeded(BudgetExceeded.Resource.STEPS);
        steps -= count;
    }

    /// Charges for comparing or hashing so many bytes.
    public void scan(long length) {
        steps(length / SCANNED_BYTES_PER_STEP);
    }

    public void allocate(long size) {
        if (size > bytes) throw new BudgetExceeded(BudgetExceeded.Resource.BYTES);
        bytes -= size;
    }

    public void allocateString(long length) {
        allocate(STRING_HEADER_BYTES + length);
        requireStringLength(length);
    }

    /// Charges for a table or a function, and returns its number.
    public int allocateObject(long size) {
        allocate(size);
        return ++objects;
    }

    public String substring(String text, int from, int to) {
        allocateString(to - from);
        return text.substring(from, to);
    }

    static void requireStringLength(long length) {
        if (length > MAX_STRING_BYTES) throw LuaError.runtime("string length overflow");
    }
}
