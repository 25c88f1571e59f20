package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The options of one read: its consistency level, weaker levels to fall back to, and its deadline.
///
/// `ReadOptions.at(CAUSAL).orElse(EVENTUAL).withDeadline(Duration.ofMillis(300))`
///
/// - `level`: none: the session's, else the table's own.
/// - `fallbacks`: from strong to weak. One that is not weaker than the level before it is refused
///   with `CAP-1405` before anything is sent, and so is one too many ([LevelChoice#MAX_LEVELS]
///   levels in all).
/// - `deadline`: none: the client's.
///
/// Each level but the last gets half of the remaining time, the last one all of it.
public record ReadOptions(
        Optional<Consistency> level, List<Consistency> fallbacks, Optional<Duration> deadline) {
    /// The default level and the client's deadline.
    public static final ReadOptions DEFAULT =
            new ReadOptions(Optional.empty(), List.of(), Optional.empty());

    public ReadOptions {
        fallbacks = List.copyOf(fallbacks);
    }

    public static ReadOptions at(Consistency level) {
        return new ReadOptions(Optional.of(level), List.of(), Optional.empty());
    }

    /// A level with its fallbacks, as in `linearizable else bounded(5s)`.
    public static ReadOptions at(LevelChoice choice) {
        return new ReadOptions(Optional.of(choice.first()), choice.fallbacks(), Optional.empty());
    }

    /// Accepts an answer at this weaker level if the levels before it are unavailable.
    public ReadOptions orElse(Consistency weaker) {
        List<Consistency> more = new ArrayList<>(fallbacks);
        more.add(weaker);
        return new ReadOptions(level, more, deadline);
    }

    public ReadOptions withDeadline(Duration time) {
        return new ReadOptions(level, fallbacks, Optional.of(time));
    }

    /// The levels to try in order; `usual` is the level if none was set.
    public List<Consistency> levels(Consistency usual) {
        List<Consistency> levels = new ArrayList<>(List.of(level.orElse(usual)));
        levels.addAll(fallbacks);
        return levels;
    }
}
