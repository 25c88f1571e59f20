package io.capstan.core.keys;

/// What a replica was caught at.
public enum Lie {
    EQUIVOCATION("sent conflicting messages"),
    FALSE_ANSWER("gave a false answer"),
    CORRUPT_SNAPSHOT("sent a corrupt snapshot"),
    INVALID_MESSAGE("sent an invalid message");

    private final String description;

    Lie(String description) {
        this.description = description;
    }

    /// For people; it follows the name of the replica.
    public String description() {
        return description;
    }
}
