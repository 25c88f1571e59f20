package io.capstan.client.attest;

import io.capstan.core.attest.Attestation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What one contact has sent for one request: attestations, and the outcome that they should prove.
/// They arrive in any order. Each contact has its own offer, so a liar spoils only that one.
public final class Offer {
    /// The most attestations; beyond it the oldest is forgotten.
    static final int MAX_ATTESTATIONS = 64;

    private final ArrayDeque<Attestation> attestations = new ArrayDeque<>();
    private @Nullable Outcome outcome;

    public void add(Attestation attestation) {
        attestations.add(attestation);
        if (attestations.size() > MAX_ATTESTATIONS) attestations.remove();
    }

    public void claim(Outcome claimed) {
        outcome = claimed;
    }

    public boolean isRefusal(ErrorCode code) {
        return outcome instanceof Outcome.Refused refused && refused.code() == code;
    }

    public Optional<Outcome.Done> done() {
        return outcome instanceof Outcome.Done done ? Optional.of(done) : Optional.empty();
    }

    List<Attestation> attestations() {
        return List.copyOf(attestations);
    }
}
