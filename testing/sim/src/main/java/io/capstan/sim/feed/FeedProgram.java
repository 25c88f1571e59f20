package io.capstan.sim.feed;

import io.capstan.client.ClientRequest;
import io.capstan.client.feed.FeedReader;
import io.capstan.client.transaction.SnapshotInUse;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.client.transaction.VersionHolder;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.id.ClusterId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.transaction.SimulatedPort;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A program that reads one feed. It pauses, stores its cursor now and then, crashes, and resumes
/// from the cursor's text. Some programs hold their versions, and most ask for tiny pages, which
/// also makes the replicas' buffers tiny.
final class FeedProgram {
    private static final long MILLI = 1_000_000;
    private static final double CHECKPOINTS = 0.4;
    private static final double CRASHES = 0.08;
    private static final double LONG_PAUSES = 0.04;

    /// Clocks differ, so a feed may end a little before it is `version_age` behind.
    private static final long CLOCK_SLACK_MILLIS = 1_500;

    final FeedLog log;
    private final ExternalWorkload.Run run;
    private final SimClient session;
    private final TableEntry table;
    private final FeedOptions options;
    private final int pageBytes;
    private final Randomness random;
    private FeedLog.@Nullable Checkpoint checkpoint;
    private boolean isCalm;
    private boolean hasEnded;

    FeedProgram(
            ExternalWorkload.Run run,
            SimClient session,
            List<KeyVersions> keys,
            FeedOptions options,
            int pageBytes,
            Randomness random) {
        this.run = run;
        this.session = session;
        this.options = options;
        this.pageBytes = pageBytes;
        this.random = random;
        table = keys.getFirst().table;
        log = new FeedLog(run, "the feed of " + session.endpoint(), options, keys);
    }

    void start() {
        if (hasEnded) return;
        FeedOptions resumed = options;
        if (checkpoint != null) {
            FeedCursor cursor = FeedCursor.parse(checkpoint.cursor());
            resumed = options.withCursor(cursor);
            run.marks()
                    .accept(
                            FeedSpans.needScan(cursor.spans())
                                    ? FeedPlan.Mark.FEED_RESUMED_IN_ITS_SCAN
                                    : FeedPlan.Mark.FEED_RESUMED);
        }
        new Incarnation(new FeedFollower(ClusterId.UNKNOWN, table, resumed)).start();
    }

    /// From now on it neither crashes nor pauses for long.
    void calmDown() {
        isCalm = true;
    }

    /// Whether it has everything up to this time, or will never have it.
    boolean hasPassed(HybridTime time) {
        return hasEnded || (log.isOpen() && !time.isAfter(log.resolved()));
    }

    void end() {
        hasEnded = true;
    }

    /// The program from one start to its crash.
    private final class Incarnation implements TransactionPort {
        private final FeedFollower follower;
        private final FeedReader reader;
        private final TransactionPort port;
        private final SnapshotInUse oldest = new SnapshotInUse();
        private boolean hasCrashed;
        private boolean willRead;

        Incarnation(FeedFollower follower) {
            this.follower = follower;
            port =
                    new SimulatedPort(
                            run.world(),
                            session,
                            Duration.ofSeconds(4),
                            () -> hasCrashed || hasEnded);
            reader = new FeedReader(this, table.id(), follower, this::answered);
        }

        void start() {
            if (random.chance(0.2))
                new VersionHolder(
                                port,
                                random::nextLong,
                                () -> HybridTime.ofMillis(session.clusterMillis()),
                                List.of(table.id()),
                                options.maxLag())
                        .follow(oldest);
            reader.start();
        }

        private void answered() {
            follower.failure().ifPresent(this::failed);
            oldest.set(follower.oldestTime());
            if (!log.isOpen() && follower.isOpen()) {
                log.opened(follower.cursor().startTime());
                checkpoint = log.checkpoint(follower.cursor());
            }
            if (willRead || !log.isOpen()) return;
            willRead = true;
            port.schedule(pause(), this::read);
        }

        private void read() {
            willRead = false;
            reader.take().ifPresent(log::add);
            if (random.chance(CHECKPOINTS)) checkpoint = log.checkpoint(follower.cursor());
            if (isCalm || !random.chance(CRASHES)) return;
            hasCrashed = true;
            log.rollBackTo(Objects.requireNonNull(checkpoint));
            if (random.nextBoolean()) session.switchNode();
            run.world()
                    .scheduler()
                    .at(run.world().now() + pause().toNanos(), FeedProgram.this::start);
        }

        private void failed(Refusal why) {
            hasEnded = true;
            long lagMillis = session.clusterMillis() - follower.oldestTime().millis();
            if (why.code() == ErrorCode.FEED_BEHIND
                    && lagMillis > table.policy().versionAge().toMillis() - CLOCK_SLACK_MILLIS)
                run.marks().accept(FeedPlan.Mark.FEED_FELL_BEHIND);
            else log.report("it ended " + lagMillis + " ms behind with " + why);
        }

        private Duration pause() {
            boolean isLong = !isCalm && random.chance(LONG_PAUSES);
            return Duration.ofNanos(random.below((isLong ? 12_000 : 150) * MILLI));
        }

        @Override
        public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
            FeedPoll poll = (FeedPoll) request.ask();
            Query small =
                    new FeedPoll(
                            poll.keys(),
                            poll.spans(),
                            poll.withPrevious(),
                            pageBytes,
                            poll.waitMillis());
            port.submit(
                    new ClientRequest(
                            request.table(),
                            request.shard(),
                            request.levels(),
                            small,
                            request.trace(),
                            request.deadline()),
                    then);
        }

        @Override
        public long monotonicNanos() {
            return port.monotonicNanos();
        }

        @Override
        public Duration requestDeadline() {
            return port.requestDeadline();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            port.schedule(delay, task);
        }
    }
}
