package io.capstan.checker;

import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import java.util.SplittableRandom;

/// Generates small histories of sessions that write unique values and read random ones; some are
/// valid, some not.
public final class RandomSessionHistory {
    /// The parameters of a history.
    ///
    /// @param versions whether operations have versions, which are random too
    public record Parameters(
            HistoryWorkload workload, int operations, int sessions, int keys, boolean versions) {}

    private final SplittableRandom random;
    private final Parameters shape;
    private final TestHistory story;
    private final long[] version;
    private int written;

    private RandomSessionHistory(long seed, Parameters shape) {
        this.random = new SplittableRandom(seed);
        this.shape = shape;
        this.story = TestHistory.of(shape.workload());
        this.version = new long[shape.operations() + 2];
    }

    public static TestHistory history(long seed, Parameters shape) {
        RandomSessionHistory maker = new RandomSessionHistory(seed, shape);
        for (int i = 0; i < shape.operations(); i++) {
            maker.operation();
        }
        return maker.story;
    }

    private void operation() {
        long session = random.nextInt(shape.sessions());
        if (random.nextInt(5) < 2) {
            write(session);
        } else {
            boolean ahead = random.nextInt(10) == 0;
            read(session, random.nextInt(written + (ahead ? 2 : 1)));
        }
    }

    /// Value v is always a write to key v modulo the number of keys.
    private String key(int value) {
        return "k" + value % shape.keys();
    }

    private void write(long session) {
        int value = ++written;
        version[value] = random.nextInt(2 * shape.operations());
        int dice = random.nextInt(10);
        switch (dice) {
            case 0 -> story.failed(session, key(value), value);
            case 1 -> story.wroteMaybe(session, key(value), value);
            default -> story.wrote(session, key(value), value, notes(value));
        }
    }

    private void read(long session, int value) {
        if (value == 0) {
            story.foundNothing(session, key(random.nextInt(shape.keys())));
        } else {
            story.read(session, key(value), Value.of(value), notes(value));
        }
    }

    private EventMetadata notes(int value) {
        return shape.versions() ? EventMetadata.ofVersion(version[value]) : EventMetadata.none();
    }
}
