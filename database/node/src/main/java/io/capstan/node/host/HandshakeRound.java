package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.dispatch.RequestDispatcher;
import io.capstan.node.handshake.Handshakes;

/// What a node does in every turn even before it serves: it exchanges handshakes, and acts on what
/// they have told it about its data folder, its peers' addresses and the catalog.
record HandshakeRound(
        Handshakes handshakes,
        HandshakeEffects effects,
        CatalogSync catalogSync,
        RequestDispatcher requests)
        implements HostPart {
    @Override
    public void run(CurrentTime now) {
        effects.limitOutdatedReplicas(requests.self());
        handshakes.advance();
        // The network needs the address of a new peer before a frame is sent to it.
        catalogSync.reportNodes();
        requests.ofClients().updateAccess();
    }

    @Override
    public long nextTimerNanos() {
        return handshakes.nextTimerNanos();
    }
}
