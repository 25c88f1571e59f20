package io.capstan.lua.value;

/// Builds a string, and charges for each piece before it grows.
public final class TextBuffer {
    private final Budget budget;
    private final StringBuilder text = new StringBuilder();

    public TextBuffer(Budget budget) {
        this.budget = budget;
        budget.allocateString(0);
    }

    public TextBuffer append(char c) {
        reserve(1);
        text.append(c);
        return this;
    }

    public TextBuffer append(String piece) {
        reserve(piece.length());
        text.append(piece);
        return this;
    }

    public TextBuffer append(String source, int from, int to) {
        reserve(to - from);
        text.append(source, from, to);
        return this;
    }

    /// Appends nothing if the count is negative.
    public TextBuffer repeat(char c, int count) {
        if (count <= 0) return this;
        reserve(count);
        text.repeat(c, count);
        return this;
    }

    public int length() {
        return text.length();
    }

    /// Twice, because [#toString] copies the bytes.
    private void reserve(long count) {
        budget.allocate(2 * count);
        Budget.requireStringLength(text.length() + count);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
