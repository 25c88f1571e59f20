package io.capstan.client.saga;

import io.capstan.core.Internal;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Says why a saga, or a part of one, cannot be used.
public final class InvalidSagaException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]{0,62}");
    private static final Duration LONGEST_TIME = Duration.ofDays(365);

    private final @Nullable String step;

    private transient Fields place = Fields.NONE;

    public InvalidSagaException(String message) {
        super(message);
        step = null;
    }

    public InvalidSagaException(String step, String message) {
        super("step " + step + ": " + message);
        this.step = step;
    }

    /// The name of the step that is wrong, if it is known.
    public Optional<String> step() {
        return Optional.ofNullable(step);
    }

    /// Where in the step it is, in the fields of a refusal.
    @Internal
    public Fields place() {
        return place;
    }

    <T> InvalidSagaException with(Field<T> field, T value) {
        place = place.with(field, value);
        return this;
    }

    static void unless(boolean holds, String message) {
        if (!holds) throw new InvalidSagaException(message);
    }

    static void requireName(String what, String name) {
        unless(
                NAME.matcher(name).matches(),
                "'"
                        + name
                        + "' cannot name "
                        + what
                        + "; use up to 63 letters, digits, _ and -, and begin with a letter");
    }

    /// Returns the time in whole milliseconds, as it is stored.
    static Duration requireTime(String what, Duration time) {
        unless(
                time.compareTo(Duration.ofMillis(1)) >= 0 && time.compareTo(LONGEST_TIME) <= 0,
                what + " must be between 1 ms and 365 days");
        return Duration.ofMillis(time.toMillis());
    }
}
