package io.capstan.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ClientRequest;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VersionHolderTest implements TransactionPort {
    private static final HybridTime START = HybridTime.ofMillis(1_000_000);

    private final List<Mutation> writes = new ArrayList<>();
    private final VersionHolder holder =
            new VersionHolder(this, () -> 1, this::now, List.of(), Duration.ofSeconds(25));
    private final SnapshotInUse reader = new SnapshotInUse();
    private NodeOutcome answer = new Refusal(ErrorCode.PERMISSION_DENIED, "");
    private @Nullable Runnable timer;
    private long elapsedMillis;

    @Test
    void aSnapshotIsHeldAndRenewedUntilItIsTooOld() {
        readFor(60);
        assertThat(writes)
                .extracting(write -> write instanceof Mutation.Put)
                .containsExactly(true, true, true, false);
    }

    @Test
    void aHoldThatMayBeLostIsWrittenAgainAtOnce() {
        answer = new Outcome.Unknown("no leader");
        readFor(3);
        assertThat(writes).hasSize(4);
    }

    @Test
    void aShortReaderCausesNoRequestAndLeavesNoTimer() {
        readFor(1);
        reader.end();
        tick();
        assertThat(writes).isEmpty();
        assertThat(timer).isNull();
    }

    private void readFor(int seconds) {
        reader.set(START);
        holder.follow(reader);
        while (elapsedMillis < seconds * 1_000L) tick();
    }

    private void tick() {
        Runnable due = Objects.requireNonNull(timer);
        timer = null;
        elapsedMillis += VersionHolder.POLL_INTERVAL.toMillis();
        due.run();
    }

    private HybridTime now() {
        return START.plusMillis(elapsedMillis);
    }

    @Override
    public long monotonicNanos() {
        return elapsedMillis * 1_000_000;
    }

    @Override
    public Duration requestDeadline() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
        writes.addAll(((Command) request.ask()).writes());
        then.accept(answer);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        timer = task;
    }
}
