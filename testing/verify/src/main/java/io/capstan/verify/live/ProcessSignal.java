package io.capstan.verify.live;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Signals that Java cannot send itself, for processes that this run started.
enum ProcessSignal {
    STOP,
    CONT;

    void sendTo(Process process) {
        try {
            Process kill =
                    new ProcessBuilder("kill", "-" + name(), Long.toString(process.pid()))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (!kill.waitFor(10, TimeUnit.SECONDS)) kill.destroyForcibly();
        } catch (IOException e) {
            throw new LiveRunException("SIG" + name() + " cannot be sent: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
