package io.capstan.kafka.compare;

import java.util.function.BooleanSupplier;

/// What a comparison talks to: processes on loopback, or a simulated cluster.
interface Server {
    int nodes();

    /// The first node is 0.
    Connection connect(int node);

    /// Lets time pass until the condition holds, but only as long as the server needs for what it
    /// can do at once.
    void settle(BooleanSupplier until);

    interface Connection {
        void send(byte[] bytes);

        /// Waits for them. Gives fewer if the server has closed the connection.
        byte[] receive(int count);

        boolean hasAnswer();

        void close();
    }
}
