package io.capstan.server.port;

import io.capstan.core.port.Entropy;
import java.security.SecureRandom;

/// Random numbers from the operating system.
public final class SystemEntropy implements Entropy {
    private final SecureRandom random = new SecureRandom();

    @Override
    public long nextLong() {
        return random.nextLong();
    }
}
