package io.capstan.sim.commit;

/// How far a site has come in the commit.
enum SiteState {
    WORKING("works"),
    VOTED("votes yes"),
    PRE_COMMITTED("pre-commits"),
    PRE_ABORTED("pre-aborts"),
    COMMITTED("commits"),
    ABORTED("aborts");

    /// What a site does when it enters the state.
    final String verb;

    SiteState(String verb) {
        this.verb = verb;
    }

    boolean isFinal() {
        return this == COMMITTED || this == ABORTED;
    }

    /// Whether its rows are reserved for an outcome that it does not know.
    boolean isInDoubt() {
        return this != WORKING && !isFinal();
    }
}
