package io.capstan.mutation;

/// A class with a rule that a test mutant can break: a locked door does not open.
final class Door {
    private final boolean locked;

    Door(boolean locked) {
        this.locked = locked;
    }

    boolean opens() {
        return !locked;
    }
}
