package io.capstan.server.listener;

import static io.capstan.server.port.Races.THREADS;
import static io.capstan.server.port.Races.require;

import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.PooledWork;
import io.capstan.serving.session.Priority;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// What a loop shares with the threads of its sessions.
public final class SessionRaces {
    /// Shorter than the sleep of an idle thread, whose end would hide that nobody woke it.
    private static final int PATIENCE_SECONDS = 8;

    private SessionRaces() {}

    public static void workRunsOnceUnlessItWasWithdrawn() throws InterruptedException {
        WorkerPool pool = new WorkerPool("pool", 1);
        CountDownLatch done = new CountDownLatch(3);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        Semaphore isEnding = new Semaphore(0);
        Consumer<PooledWork> work =
                _ -> {
                    require(running.incrementAndGet() == 1 && pool.busyThreads() == 1, "one place");
                    runs.incrementAndGet();
                    running.decrementAndGet();
                    isEnding.release();
                };
        Supplier<PooledWork> submit = () -> pool.submit(Priority.ORDINARY, work, done::countDown);
        var _ = submit.get();
        PooledWork second = submit.get();
        // The third arrives while the first hands its place to the second.
        isEnding.acquire();
        var _ = submit.get();
        int expected = second.withdraw() ? 2 : 3;
        if (expected == 2) done.countDown();
        require(done.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "all work ends");
        pool.close();
        require(
                runs.get() == expected && pool.busyThreads() + pool.waiting() == 0,
                "nothing is left");
    }

    public static void aCommitGetsAThreadWhileOthersWaitForItsLock() throws InterruptedException {
        WorkerPool pool = new WorkerPool("pool", 1);
        CompletableFuture<Boolean> lock = new CompletableFuture<>();
        CountDownLatch done = new CountDownLatch(3);
        pool.submit(Priority.ORDINARY, _ -> lock.join(), done::countDown);
        pool.submit(Priority.AWAITED, _ -> lock.join(), done::countDown);
        pool.submit(Priority.URGENT, _ -> lock.complete(true), done::countDown);
        require(done.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "all work ends");
        pool.close();
    }

    public static void aWaitingThreadGetsAllInputInOrder() {
        ConnectionInput input = new ConnectionInput(new EmbeddedChannel());
        THREADS.execute(() -> {
            for (byte next = 'a'; next <= 'c'; next++)
                input.add(Unpooled.wrappedBuffer(new byte[] {next}));
            input.complete();
        });
        StringBuilder text = new StringBuilder();
        try {
            for (int polls = 0; polls < 2; polls++) text.append(input.take().utf8());
            while (true) text.append(input.await(PATIENCE_SECONDS * 1_000).utf8());
        } catch (ConnectionEnded ended) {
            require(ended.reason() == ConnectionEnded.Reason.CLOSED, "the thread is woken");
            require(text.toString().equals("abc"), "all bytes, in order");
        }
    }
}
