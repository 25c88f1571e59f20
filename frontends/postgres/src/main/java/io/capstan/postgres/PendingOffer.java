package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.api.Offer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The step that a session has offered to the engine, until the engine completes or declines it. An
/// answer only wakes the session, so the engine may give it in the middle of the host's turn.
final class PendingOffer {
    private final ClientConnection connection;
    private final Consumer<Offer> receiver = this::receive;
    private @Nullable Consumer<Consumer<Offer>> step;
    private @Nullable Offer answer;
    private boolean isOffering;
    private boolean hasWaited;

    PendingOffer(ClientConnection connection) {
        this.connection = connection;
    }

    boolean exists() {
        return step != null;
    }

    void make(Consumer<Consumer<Offer>> offered) {
        step = offered;
        answer = Offer.AGAIN;
        hasWaited = false;
    }

    /// Whether the engine has asked the cluster for the last offer.
    boolean hasWaited() {
        return hasWaited;
    }

    /// The engine's last word, or null while it works.
    @Nullable Offer poll() {
        Consumer<Consumer<Offer>> offered = step;
        step = null; // Stays if the engine throws.
        while (offered != null && answer == Offer.AGAIN) {
            answer = null;
            isOffering = true;
            offered.accept(receiver);
            isOffering = false;
        }
        if (answer == null) step = offered;
        return answer;
    }

    private void receive(Offer given) {
        answer = given;
        hasWaited |= given == Offer.AGAIN || !isOffering;
        if (!isOffering) connection.wake();
    }
}
