package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.DeviceWaits;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class DeviceWaitsTest {
    private static final Bytes KEY = Bytes.utf8("key");
    private static final long MILLI_NANOS = 1_000_000;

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
    void theLoopReadsFilesOnlyAfterManyFetchesInARowWithoutASleep() {
        fetch(waits, DeviceWaits.FETCHES_UNTIL_TRUST - 1);
        var _ = waits.fetch(() -> sleeps++);
        fetch(waits, DeviceWaits.FETCHES_UNTIL_TRUST - 1);
        assertThatThrownBy(() -> view.get(KEY)).isInstanceOf(KvStore.NotInMemory.class);

        fetch(waits, 1);
        assertThat(view.get(KEY)).contains(KEY);
    }

    @Test
    void aWaitEndsItsScanAndBeginsAPause() {
        fetch(waits, DeviceWaits.FETCHES_UNTIL_TRUST);
        try (KvStore.Cursor rows = view.scan(KEY, Bytes.EMPTY)) {
            assertThat(rows.next()).isTrue();
            duringRead =
                    () -> {
                        sleeps++;
                        nanos += MILLI_NANOS;
                    };
            assertThatThrownBy(rows::next).isInstanceOf(KvStore.NotInMemory.class);
        }
        fetch(waits, DeviceWaits.FETCHES_UNTIL_TRUST);
        assertThat(waits.areUnlikely()).isFalse();
        nanos += DeviceWaits.PAUSE_FACTOR * MILLI_NANOS;
        assertThat(waits.areUnlikely()).isTrue();
    }

    @Test
    void aThreadThatOnlyLostItsProcessorHasNotWaited() {
        fetch(waits, DeviceWaits.FETCHES_UNTIL_TRUST);
        duringRead = () -> nanos += MILLI_NANOS;
        assertThat(view.get(KEY)).contains(KEY);
        assertThat(waits.areUnlikely()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theSystemTellsOfASleep() {
        var real = new DeviceWaits();
        for (int tries = 0; tries < 100 && !real.areUnlikely(); tries++)
            fetch(real, DeviceWaits.FETCHES_UNTIL_TRUST);
        assertThat(real.areUnlikely()).isTrue();

        DeviceWaits.Watch watch = real.new Watch();
        for (int i = 0; i < 5; i++) LockSupport.parkNanos(MILLI_NANOS);
        assertThat(watch.hasWaited()).isTrue();
        assertThat(real.areUnlikely()).isFalse();
    }

    private static void fetch(DeviceWaits waits, int times) {
        for (int i = 0; i < times; i++) assertThat(waits.fetch(() -> KEY)).isEqualTo(KEY);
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
