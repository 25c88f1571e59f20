package io.capstan.verify.live;

import io.capstan.verify.judge.TransferHistory;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// An application that knows only one node, and commits one transfer of the [Ledger] after another.
final class TransferClient {
    private static final long PAUSE_MILLIS = 200;

    private final int node;
    private final Ledger ledger;
    private final OperationRecorder clock;
    private final TransferHistory history = new TransferHistory();
    private volatile String lastError = "none";

    TransferClient(int node, Ledger ledger, OperationRecorder clock) {
        this.node = node;
        this.ledger = ledger;
        this.clock = clock;
    }

    /// Connects again after each failure, until `over` opens.
    void work(CountDownLatch over) throws InterruptedException {
        while (!over.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            try (SqlSession session = ledger.connect(node)) {
                do transfer(session);
                while (!over.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            } catch (WireFailure failure) {
                lastError =
                        String.format(
                                Locale.ROOT, "at %.1f s, %s", clock.now() / 1e9, failure.reason());
                if (failure.isUnknown()) record(TransferHistory::outcomeUnknown);
            }
        }
    }

    private void transfer(SqlSession session) {
        ledger.transfer(session, node, counts -> record(its -> its.observed(counts)));
        record(its -> its.acknowledged(clock.now()));
    }

    private synchronized void record(Consumer<TransferHistory> event) {
        event.accept(history);
    }

    synchronized <T> T ask(Function<TransferHistory, T> question) {
        return question.apply(history);
    }

    int node() {
        return node;
    }

    String lastError() {
        return lastError;
    }
}
