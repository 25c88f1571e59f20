package io.capstan.gatewaysim.kafka;

import io.capstan.sim.invariant.ViolationCollector;

/// What the clients know about the outcome of a transaction.
///
/// Law: it commits only after its producer has asked for that, and its producer and all readers
/// find the same outcome (`isolation`).
final class Transaction {
    private enum State {
        OPEN,
        COMMITTING,
        COMMITTED,
        ABORTED
    }

    final String name;
    private final KafkaClients clients;
    private State state = State.OPEN;
    private String evidence = "nobody has asked to commit it";

    Transaction(KafkaClients clients, String name) {
        this.clients = clients;
        this.name = name;
    }

    void beginCommit() {
        if (state == State.OPEN) state = State.COMMITTING;
    }

    boolean mayHaveCommitted() {
        return state == State.COMMITTING || state == State.COMMITTED;
    }

    boolean hasCommitted() {
        return state == State.COMMITTED;
    }

    void found(boolean isCommitted, String how) {
        clients.check(
                isCommitted ? mayHaveCommitted() : !hasCommitted(),
                ViolationCollector.ISOLATION,
                "%s: %s, although %s",
                name,
                how,
                evidence);
        state = isCommitted ? State.COMMITTED : State.ABORTED;
        evidence = how;
    }
}
