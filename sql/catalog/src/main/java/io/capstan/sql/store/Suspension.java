package io.capstan.sql.store;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Ends a call that cannot go on without waiting, because it runs on the node's event loop.
///
/// It is an `Error`, so that it passes the handlers of failures: nothing has failed. The caller
/// makes the same call again, on the loop once the store [has its answer][#whenAnswered], or on a
/// thread that may wait.
public final class Suspension extends Error {
    private static final long serialVersionUID = 1;

    /// The call has started nothing, and only a thread can make it.
    @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace and never changes.
    public static final Suspension NEEDS_THREAD = new Suspension(null);

    private final transient @Nullable Consumer<Runnable> answer;

    /// `answer` takes what to run on the loop when the call can go on.
    public Suspension(@Nullable Consumer<Runnable> answer) {
        super(null, null, false, false);
        this.answer = answer;
    }

    /// Returns false if no answer is on its way. Otherwise `then` runs later on the loop, and the
    /// transaction must get no call until then.
    public boolean whenAnswered(Runnable then) {
        if (answer != null) answer.accept(then);
        return answer != null;
    }
}
