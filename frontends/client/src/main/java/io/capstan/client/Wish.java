package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The name that [ReadOptions] had at first; programs that use it go on working.
///
/// @deprecated use [ReadOptions]
@Deprecated
public record Wish(
        Optional<Consistency> level, List<Consistency> fallbacks, Optional<Duration> deadline) {
    public static final Wish USUAL = of(ReadOptions.DEFAULT);

    public Wish {
        fallbacks = List.copyOf(fallbacks);
    }

    public static Wish at(Consistency level) {
        return of(ReadOptions.at(level));
    }

    public static Wish at(LevelChoice choice) {
        return of(ReadOptions.at(choice));
    }

    public Wish orElse(Consistency weaker) {
        return of(toReadOptions().orElse(weaker));
    }

    public Wish within(Duration time) {
        return of(toReadOptions().withDeadline(time));
    }

    public List<Consistency> levels(Consistency usual) {
        return toReadOptions().levels(usual);
    }

    /// The same under its present name.
    public ReadOptions toReadOptions() {
        return new ReadOptions(level, fallbacks, deadline);
    }

    private static Wish of(ReadOptions options) {
        return new Wish(options.level(), options.fallbacks(), options.deadline());
    }
}
