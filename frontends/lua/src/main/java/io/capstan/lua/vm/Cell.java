package io.capstan.lua.vm;

import io.capstan.lua.value.Budget;

/// Holds a local variable that closures share.
final class Cell {
    /// The cell and a boxed number.
    private static final int BYTES = 32;

    Object value;

    Cell(Object value, Budget budget) {
        budget.allocate(BYTES);
        this.value = value;
    }
}
