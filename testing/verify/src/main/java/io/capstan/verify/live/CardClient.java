package io.capstan.verify.live;

import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// A client that uses all modes of a card, each with its own connection and keys.
final class CardClient implements WorkloadClient {
    private static final long MAX_PAUSE_MILLIS = 25;
    private static final long RETRY_MILLIS = 100;
    private static final double RARE_SHARE = 0.05;

    private final List<AccessMode> modes;
    private final List<ModeClient> clients;
    private final List<Availability> rareWrites;
    private final LiveWorkload.RunContext run;
    private final Randomness random;

    CardClient(
            int number,
            FrontendCard card,
            Function<AccessMode, ModeClient> open,
            LiveWorkload.RunContext run) {
        this.run = run;
        modes = card.modes();
        clients = modes.stream().map(open).toList();
        rareWrites = card.promisesOf(Availability.Kind.SEVERAL_ROWS, Availability.Kind.INCREMENT);
        random = new Randomness(run.seed()).stream("modes " + number);
    }

    ModeClient in(AccessMode mode) {
        return clients.get(modes.indexOf(mode));
    }

    @Override
    public void work() throws InterruptedException {
        workWhile(() -> run.stop().getCount() > 0);
    }

    void workUntil(long nanos) throws InterruptedException {
        workWhile(() -> run.recorder().now() < nanos);
    }

    private void workWhile(BooleanSupplier goesOn) throws InterruptedException {
        while (goesOn.getAsBoolean() && !run.recorder().isFull())
            TimeUnit.MILLISECONDS.sleep(
                    next().isPresent() ? RETRY_MILLIS : random.below(MAX_PAUSE_MILLIS));
    }

    private Optional<String> next() {
        for (Availability write : rareWrites)
            if (random.chance(RARE_SHARE)) return in(write.mode()).request(write.kind(), "");
        return clients.get(random.below(clients.size())).next();
    }

    @Override
    public boolean isServedWithin(Duration time) throws InterruptedException {
        for (ModeClient client : clients)
            if (lastFailure(time, client::probe).isPresent()) return false;
        return true;
    }

    @Override
    public Optional<String> findUnreadableKey(List<String> keys, Duration time)
            throws InterruptedException {
        ModeClient reader = in(strongest());
        for (String key : keys)
            if (lastFailure(time, () -> reader.finalRead(key)).isPresent()) return Optional.of(key);
        return Optional.empty();
    }

    private AccessMode strongest() {
        return modes.stream()
                .filter(mode -> mode.isLinearizable() || mode.seesAcknowledged())
                .max(Comparator.comparing(AccessMode::isLinearizable))
                .orElse(modes.getFirst());
    }

    /// Repeats the attempt for this time; empty as soon as one succeeds.
    static Optional<String> lastFailure(Duration time, Supplier<Optional<String>> attempt)
            throws InterruptedException {
        long endNanos = System.nanoTime() + time.toNanos();
        while (true) {
            Optional<String> failure = attempt.get();
            if (failure.isEmpty() || System.nanoTime() - endNanos > 0) return failure;
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    @Override
    public void close() {
        clients.forEach(ModeClient::close);
    }
}
