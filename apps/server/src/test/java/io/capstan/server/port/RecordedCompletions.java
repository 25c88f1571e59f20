package io.capstan.server.port;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Records completions, so that tests can wait for them.
public final class RecordedCompletions implements CompletionListener {
    private final BlockingQueue<String> all = new LinkedBlockingQueue<>();

    @Override
    public void synced(long ticket) {
        all.add("synced " + ticket);
    }

    @Override
    public void syncFailed(long ticket) {
        all.add("failed " + ticket);
    }

    @Override
    public void flushed(long ticket) {
        all.add("flushed " + ticket);
    }

    /// The next completion; "nothing" if none arrives.
    public String next() throws InterruptedException {
        String next = all.poll(20, TimeUnit.SECONDS);
        return next == null ? "nothing" : next;
    }
}
