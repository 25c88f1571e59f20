package io.capstan.kafka.program;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A record that says what to do in one [Slot], atomically. Its components, its result and its
/// behaviour are stored formats, like those of any [io.capstan.kernel.program.ShardProgram].
public interface Step<R> {
    /// Steps of one mode share a call.
    enum Mode {
        QUERY,
        /// A query that waits until its result is true.
        WAIT,
        WRITE,
        /// A full disk accepts it: it frees space, or lets consumers go on.
        FREEING,
        /// Besides, overload never delays it.
        ESSENTIAL,
        /// The shard runs it when its time has come. In a slot that a restore has closed, it is
        /// tried again later.
        DEADLINE;

        public boolean writes() {
            return this != QUERY && this != WAIT;
        }
    }

    /// Every step has one. A number is never used again.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface Kind {
        int number();

        Mode mode();
    }

    /// It may throw a [Rejection], but only before its first write.
    R run(Slot slot);

    /// About how many bytes the step and its result have together, if these can be many.
    default int bytes() {
        return 0;
    }
}
