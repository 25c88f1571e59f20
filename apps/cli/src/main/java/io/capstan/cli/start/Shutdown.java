package io.capstan.cli.start;

import io.capstan.cli.common.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Shuts down a process with nodes on a signal. The first signal stops the nodes cleanly, and then
/// the process. A signal before the nodes have started, or a second one, stops the process at once.
final class Shutdown {
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private @Nullable Runnable action;
    private boolean signalled;

    /// Sets what to run on the first signal.
    synchronized void setAction(Runnable deed) {
        action = deed;
    }

    /// A signal was received.
    synchronized void signalReceived() {
        Runnable deed = action;
        if (deed == null) Runtime.getRuntime().halt(ExitCode.OK);
        else if (signalled) Runtime.getRuntime().halt(ExitCode.FAILED);
        else Thread.ofPlatform().name("capstan-ending").start(() -> runAction(deed));
        signalled = true;
    }

    /// Treats the end of this input like a first signal.
    void beginAtEndOf(InputStream input) {
        Thread.ofPlatform()
                .daemon()
                .name("capstan-input")
                .start(() -> {
                    try {
                        input.transferTo(OutputStream.nullOutputStream());
                    } catch (IOException broken) {
                        // Its writer has gone, too.
                    }
                    beginOnce();
                });
    }

    private synchronized void beginOnce() {
        if (!signalled) signalReceived();
    }

    private void runAction(Runnable deed) {
        try {
            deed.run();
        } finally {
            done.complete(null);
        }
    }

    /// If a signal has started the shutdown, waits until it is complete.
    void await() {
        boolean begun;
        synchronized (this) {
            begun = signalled;
        }
        if (begun) done.join();
    }
}
