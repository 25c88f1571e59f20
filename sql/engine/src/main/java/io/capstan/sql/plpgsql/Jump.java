package io.capstan.sql.plpgsql;

import org.jspecify.annotations.Nullable;

/// Where EXIT, CONTINUE or RETURN goes. Each loop and block has jumps of its own.
final class Jump {
    static final Jump RETURN = new Jump();

    /// A loop or a block that the statements inside can leave.
    record Label(@Nullable String name, boolean isLoop, Jump exit, Jump next) {
        Label(@Nullable String name, boolean isLoop) {
            this(name, isLoop, new Jump(), new Jump());
        }

        /// Whether the loop ends after a round that gave `jump`.
        boolean ends(@Nullable Jump jump) {
            return jump != null && !jump.equals(next);
        }

        /// What remains of the jump outside.
        @Nullable Jump leave(@Nullable Jump jump) {
            return jump == null || jump.equals(exit) || jump.equals(next) ? null : jump;
        }
    }
}
