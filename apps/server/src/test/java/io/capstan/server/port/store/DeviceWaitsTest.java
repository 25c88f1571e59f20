package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.DeviceWaits;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class DeviceWaitsTest {
    private static final Bytes KEY = Bytes.utf8("key");
    private static final long MILLI_NANOS = 1_000_000;
    private static final long SHORT_NANOS = 100_000;

    private long sleeps;
    private long nanos;
    private Runnable duringRead = () -> {};
    private final DeviceWaits waits = new DeviceWaits(() -> sleeps, () -> nanos);
    private final KvStore.View view =
            new ViewWithoutWaits(
                    viewThat(() -> {
                        throw new KvStore.NotInMemory();
                    }),
                    viewThat(() -> duringRead.run()),
                    waits);

    @Test
    void theLoopGoesOnIfSomeReadsWaitForAFastDevice() {
        for (int i = 0; i < 10_000; i++) {
            duringRead = i % 5 == 0 ? () -> sleep(SHORT_NANOS) : () -> nanos += SHORT_NANOS;
            assertThat(view.get(KEY)).contains(KEY);
        }
    }

    @Test
    void ifMostReadsWaitItLeavesThemToOtherThreads() {
        duringRead = () -> sleep(SHORT_NANOS);
        for (int i = 0; i < 20 && waits.areTolerable(); i++) {
            assertThat(view.get(KEY)).contains(KEY);
            nanos += MILLI_NANOS;
        }

        assertThat(waits.areTolerable()).isFalse();
    }

    @Test
    void itLeavesMostOfItsTimeToOtherWork() {
        duringRead = () -> sleep(SHORT_NANOS);
        while (waits.areTolerable()) readAfterTwoFromMemory();

        assertThat(nanos).isBetween(DeviceWaits.MAX_DEBT_NANOS, 2 * DeviceWaits.MAX_DEBT_NANOS);
        nanos += DeviceWaits.PAUSE_FACTOR * DeviceWaits.MAX_DEBT_NANOS - MILLI_NANOS;
        assertThatThrownBy(() -> view.get(KEY)).isInstanceOf(KvStore.NotInMemory.class);
        nanos += 10 * MILLI_NANOS;
        assertThat(view.get(KEY)).contains(KEY);
    }

    @Test
    void aThreadThatOftenWakesLateDoesNotMakeTheDeviceSlow() {
        for (int i = 0; i < 1_000; i++) {
            long tookNanos = i % 3 == 0 ? 5 * MILLI_NANOS : SHORT_NANOS;
            duringRead = () -> sleep(tookNanos);
            readAfterTwoFromMemory();
            nanos += MILLI_NANOS;
        }
    }

    @Test
    void aScanEndsAtItsSecondWait() {
        duringRead = () -> sleep(SHORT_NANOS);
        try (KvStore.Cursor rows = view.scan(KEY, Bytes.EMPTY)) {
            assertThat(rows.next()).isTrue();
            assertThatThrownBy(rows::next).isInstanceOf(KvStore.NotInMemory.class);
        }
    }

    @Test
    void theSecondStallBeginsAPause() {
        duringRead = () -> sleep(200 * MILLI_NANOS);
        assertThat(view.get(KEY)).contains(KEY);
        assertThat(view.get(KEY)).contains(KEY);
        assertThat(waits.areTolerable()).isFalse();
    }

    @Test
    void eachWaitForASlowDeviceBeginsAPauseUntilItIsFastAgain() {
        duringRead = () -> sleep(MILLI_NANOS);
        for (int i = 1; i < DeviceWaits.LONG_WAITS_UNTIL_PAUSE; i++) readAfterTwoFromMemory();
        for (int i = 0; i < 3; i++) {
            readAfterTwoFromMemory();
            nanos += DeviceWaits.PAUSE_FACTOR * MILLI_NANOS - 1;
            assertThatThrownBy(() -> view.get(KEY)).isInstanceOf(KvStore.NotInMemory.class);
            nanos++;
        }

        duringRead = () -> sleep(SHORT_NANOS);
        for (int i = 0; i < 3; i++) assertThat(view.get(KEY)).contains(KEY);
    }

    @Test
    void aReadOfManyBlocksIsNoLongWait() {
        duringRead =
                () -> {
                    for (int block = 0; block < 8; block++) sleep(SHORT_NANOS);
                };
        for (int i = 0; i < 100; i++) {
            readAfterTwoFromMemory();
            nanos += MILLI_NANOS;
        }
    }

    @Test
    void aThreadThatOnlyLostItsProcessorHasNotWaited() {
        duringRead = () -> nanos += 200 * MILLI_NANOS;
        for (int i = 0; i < 3; i++) assertThat(view.get(KEY)).contains(KEY);
        assertThat(waits.areTolerable()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theSystemTellsOfASleep() throws InterruptedException {
        DeviceWaits.Watch watch = new DeviceWaits().new Watch();
        Thread.sleep(5);
        assertThat(watch.mayGoOn()).isTrue();
        Thread.sleep(5);
        assertThat(watch.mayGoOn()).isFalse();
    }

    private void readAfterTwoFromMemory() {
        Runnable slow = duringRead;
        for (Runnable each : List.<Runnable>of(() -> {}, () -> {}, slow)) {
            duringRead = each;
            assertThat(view.get(KEY)).contains(KEY);
        }
    }

    private void sleep(long tookNanos) {
        sleeps++;
        nanos += tookNanos;
    }

    /// Every key and value in it is [#KEY].
    private static KvStore.View viewThat(Runnable onRead) {
        return new KvStore.View() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                onRead.run();
                return Optional.of(KEY);
            }

            @Override
            public KvStore.Cursor scan(Bytes from, Bytes until) {
                return new KvStore.Cursor() {
                    @Override
                    public boolean next() {
                        return get(KEY).isPresent();
                    }

                    @Override
                    public Bytes key() {
                        return KEY;
                    }

                    @Override
                    public Bytes value() {
                        return KEY;
                    }

                    @Override
                    public void close() {}
                };
            }
        };
    }
}
