package io.capstan.server.diagnostics;

import io.capstan.server.history.HistoryFile;
import io.capstan.server.history.Sample;
import io.capstan.server.history.SlowStatements;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.Supervisor;
import io.capstan.server.telemetry.SeriesSampler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Writes a node's history on a thread of its own, so that it goes on while the node is stuck.
public final class HistoryRecorder implements AutoCloseable {
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
    private static final int SAMPLES_PER_SAVE = 6;

    /// A stalled disk holds up the node's end no longer.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Path folder;
    private final SlowStatements slow;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private volatile Optional<Sample> latest = Optional.empty();
    private boolean isFailing;

    public HistoryRecorder(Path folder, SeriesSampler sampler, SlowStatements slow) {
        this.folder = folder;
        this.slow = slow;
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("capstan-history")
                        .start(() -> {
                            slow.load(folder);
                            Supervisor.run(() -> record(sampler), () -> closed.getCount() == 0);
                        });
    }

    Optional<Sample> latest() {
        return latest;
    }

    HistoryFile file() {
        return new HistoryFile(folder);
    }

    private void record(SeriesSampler sampler) {
        try {
            for (long count = 0;
                    !closed.await(
                            count == 0 ? FIRST_DELAY.toMillis() : millisToNextSlot(),
                            TimeUnit.MILLISECONDS);
                    count++) {
                latest = Optional.of(sampler.next(System.currentTimeMillis()));
                write(count % SAMPLES_PER_SAVE == 0);
            }
            write(true);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Aims a little past the slot's start, so that a slewed clock skips none.
    private static long millisToNextSlot() {
        long step = HistoryFile.STEP.toMillis();
        return step - System.currentTimeMillis() % step + step / 20;
    }

    private void write(boolean withStatements) {
        try {
            if (latest.isPresent()) file().write(latest.orElseThrow());
            if (!withStatements) return;
            slow.save(folder);
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing)
                System.getLogger("capstan.history")
                        .log(
                                System.Logger.Level.WARNING,
                                "cannot write the console's history in "
                                        + folder
                                        + ": "
                                        + IoErrorText.of(e));
            isFailing = true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
