package io.capstan.transfer.postgres;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Holds back the source's writers, applies their last changes, and closes the [WriteFence].
///
/// The fence's commit is the moment of the switch: the target then has all rows and sequences.
/// PostgreSQL's own timeouts limit the pause, so it ends even if this process or the target hangs.
final class Switchover {
    /// After so many pauses that were too short the command fails.
    private static final int MAX_ATTEMPTS = 5;

    private final SourceDatabase source;
    private final ChangeFollower follower;
    private final Sequences sequences;
    private final Runnable checkRights;
    private final Duration maxPause;

    Switchover(
            SourceDatabase source,
            ChangeFollower follower,
            Sequences sequences,
            Runnable checkRights,
            Duration maxPause) {
        this.source = source;
        this.follower = follower;
        this.sequences = sequences;
        this.checkRights = checkRights;
        this.maxPause = maxPause;
    }

    /// Returns the `System.nanoTime()` at which the writers were stopped.
    long run(Sessions sessions, WriteFence.State closed, Progress progress) {
        progress.show(() -> "preparing the source's tables for the switch");
        source.guardTables();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            sequences.copy();
            if (follower.approach(maxPause.dividedBy(10)).compareTo(maxPause) > 0) throw tooSlow();
            try (Session holder = sessions.silentSource()) {
                long began = System.nanoTime();
                Optional<String> obstacle = closeFence(holder, closed, began + maxPause.toNanos());
                if (obstacle.isEmpty()) return began;
                progress.say(
                        "not switched yet: " + obstacle.get() + "; PostgreSQL's writers go on");
            }
            Progress.pause(maxPause);
        }
        throw tooSlow();
    }

    private Optional<String> closeFence(
            Session holder, WriteFence.State closed, long deadlineNanos) {
        try {
            holder.execute(
                    "BEGIN; SET LOCAL lock_timeout = %s; SET LOCAL idle_in_transaction_session_timeout = %s"
                            .formatted(maxPause.toMillis() / 2, maxPause.toMillis() / 2));
            new WriteFence(holder).set(closed);
        } catch (MigrationFailure e) {
            if (!e.hasState(WriteFence.LOCK_TIMEOUT)) throw e;
            return Optional.of("a transaction in PostgreSQL has written and stays open");
        }
        holder.execute(
                "SET LOCAL idle_in_transaction_session_timeout = "
                        + Math.max(1, millisUntil(deadlineNanos)));
        follower.catchUp();
        sequences.copy();
        source.checkBeforeSwitch();
        checkRights.run();
        if (millisUntil(deadlineNanos) <= 0) return Optional.of("the last changes took too long");
        holder.execute("COMMIT");
        return Optional.empty();
    }

    private static long millisUntil(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - System.nanoTime());
    }

    private MigrationFailure tooSlow() {
        return new MigrationFailure(
                "the switch would stop writes for more than "
                        + SqlText.seconds(maxPause)
                        + "; repeat it when the source is less busy, or raise --max-pause");
    }
}
