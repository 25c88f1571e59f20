package io.capstan.core.port;

/// A source of random numbers: truly random in a real node, seeded in the simulator. Used for node
/// ids, client ids and the seeds of random streams.
public interface Entropy {
    long nextLong();
}
