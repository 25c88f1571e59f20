package io.capstan.server.port.network;

import io.capstan.core.request.Refusal;
import java.net.SocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Records refusals, so that tests can wait for them.
final class RecordedRefusals implements RefusalListener {
    private final BlockingQueue<String> all = new LinkedBlockingQueue<>();

    @Override
    public void refused(String port, SocketAddress from, RefusalReason why, String words) {
        all.add(why.word());
    }

    @Override
    public void refusedBy(SocketAddress peer, Refusal why) {
        all.add("by peer: " + why.message());
    }

    /// The next refusal; "nothing" if none arrives.
    String next() throws InterruptedException {
        String next = all.poll(20, TimeUnit.SECONDS);
        return next == null ? "nothing" : next;
    }

    int count() {
        return all.size();
    }
}
