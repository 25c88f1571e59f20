package io.capstan.sql.plpgsql;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A compiled statement. It keeps nothing of a call but cached plans and casts.
@FunctionalInterface
interface Step {
    /// Returns null to go on with the next statement.
    @Nullable Jump run(Activation call);

    /// A step that never jumps.
    static Step of(Consumer<Activation> action) {
        return call -> {
            action.accept(call);
            return null;
        };
    }

    /// The same step, which first leaves the event loop.
    default Step onThread() {
        return call -> {
            call.session().requireThread();
            return run(call);
        };
    }
}
