package io.capstan.core.consistency;

/// Methods of [Consistency] under the names that they had at first. They stand apart because a
/// default method there would tie the initialization of each level to that of all the others, and
/// two threads could wait for one another.
sealed interface FormerLevelMethods permits Consistency {
    /// @deprecated use [Consistency#isAtLeast]
    @Deprecated
    default boolean passes(Consistency floor) {
        return ((Consistency) this).isAtLeast(floor);
    }
}
