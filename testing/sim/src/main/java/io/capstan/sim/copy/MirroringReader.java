package io.capstan.sim.copy;

import io.capstan.client.feed.FeedReader;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.id.ClusterId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.sim.copy.LeaderlessFeedPlan.Mark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.transaction.SimulatedPort;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A reader that keeps the last state of each row that its feed has delivered. It changes its node,
/// and at times stops for some seconds and continues from the text of the cursor that it has stored
/// last.
final class MirroringReader {

    private static final long SECOND = 1_000_000_000L;

    final TableEntry table;
    private final ExternalWorkload.Run run;
    private final SimClient client;
    private final Randomness random;
    private final SortedMap<Bytes, SortedSet<Bytes>> mirror = new TreeMap<>();
    private FeedFollower follower;
    private FeedReader reader;
    private @Nullable String stored;
    private boolean isPaused;
    private boolean stopped;

    MirroringReader(
            ExternalWorkload.Run run,
            SimClient client,
            TableEntry table,
            FeedOptions options,
            Randomness random) {
        this.run = run;
        this.client = client;
        this.table = table;
        this.random = random;
        open(options);
    }

    private void open(FeedOptions options) {
        follower =
                new FeedFollower(
                        ClusterId.UNKNOWN,
                        table,
                        options.withResolvedInterval(Duration.ofSeconds(1)));
        reader =
                new FeedReader(
                        new SimulatedPort(run.world(), client, Duration.ofSeconds(2), () -> false),
                        table.id(),
                        follower,
                        this::answered);
        isPaused = false;
        reader.start();
    }

    private void answered() {
        reader.take().ifPresent(batch -> batch.changes().forEach(this::apply));
        if (follower.hasGoneBack()) storeCursor();
        Refusal failure = follower.failure().orElse(null);
        if (failure == null) return;
        reader.close();
        if (failure.code() != ErrorCode.FEED_BEHIND || table.policy().versionAge().toMinutes() > 0)
            run.violations()
                    .report(
                            ViolationCollector.LIVENESS,
                            "the feed of " + table.name() + " has ended: " + failure);
        run.marks().accept(Mark.READER_TOO_FAR_BEHIND);
        mirror.clear();
        stored = null;
        open(FeedOptions.DEFAULT.withFirstScan());
    }

    private String storeCursor() {
        stored = follower.cursor().toString();
        return stored;
    }

    private void apply(FeedChange change) {
        if (change.isDeletion()) {
            mirror.remove(change.key());
            run.marks().accept(Mark.DELETION_DELIVERED);
        } else if (table.policy().quorum().orElseThrow().conflict() == ConflictRule.SIBLINGS) {
            mirror.put(
                    change.key(),
                    change.merged().orElseThrow().storedValues().stream()
                            .map(version -> version.value().orElseThrow())
                            .collect(Collectors.toCollection(TreeSet::new)));
        } else {
            mirror.put(change.key(), new TreeSet<>(List.of(change.row().orElseThrow().value())));
        }
    }

    /// Whether every write that begins from now on is owed to it.
    boolean isOpen() {
        return follower.isOpen();
    }

    void disturbLater() {
        run.world()
                .scheduler()
                .at(
                        run.world().now() + random.below(2 * SECOND),
                        () -> {
                            if (stopped) return;
                            client.switchNode();
                            if (!isPaused && random.chance(0.2)) pause();
                            else if (!isPaused && random.chance(0.5)) storeCursor();
                            disturbLater();
                        });
    }

    private void pause() {
        reader.close();
        isPaused = true;
        String cursor = stored == null ? storeCursor() : stored;
        run.world()
                .scheduler()
                .at(
                        run.world().now() + random.below(7 * SECOND),
                        () -> {
                            run.marks().accept(Mark.READER_RESUMED);
                            open(FeedOptions.DEFAULT.withCursor(FeedCursor.parse(cursor)));
                        });
    }

    void stopDisturbing() {
        stopped = true;
    }

    /// Whether it has all that its replicas held at this time.
    boolean hasReached(HybridTime time) {
        return !isPaused
                && !FeedSpans.needScan(follower.cursor().spans())
                && FeedSpans.earliest(follower.cursor().spans()).isAfter(time);
    }

    /// Reports the first row that differs, and ends the feed.
    void compareWith(SortedMap<Bytes, SortedSet<Bytes>> rows) {
        reader.close();
        Stream.concat(rows.keySet().stream(), mirror.keySet().stream())
                .filter(key -> !Objects.equals(rows.get(key), mirror.get(key)))
                .findFirst()
                .ifPresent(key ->
                        run.violations()
                                .report(
                                        ViolationCollector.LOST_WRITE,
                                        table.name()
                                                + " has "
                                                + rows.get(key)
                                                + " for "
                                                + key
                                                + ", but its feed last delivered "
                                                + mirror.get(key)));
    }
}
