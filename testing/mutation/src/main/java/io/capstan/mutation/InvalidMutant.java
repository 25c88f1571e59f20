package io.capstan.mutation;

/// A mutant that cannot run: its file is invalid, its patch does not apply, its code does not
/// compile, or its run failed. The message names the mutant's file or line, and what to do.
public final class InvalidMutant extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidMutant(String message) {
        super(message);
    }
}
