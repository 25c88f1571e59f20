package io.capstan.client.attest;

import io.capstan.core.attest.Attestation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What one contact has sent for one request: attestations, and the outcome that they should prove.
/// They arrive in any order. Each contact has its own offer, so a liar spoils only that one.
public final class Offer {
    /// The most attestations; further ones are dropped.
    static final int MAX_ATTESTATIONS = 64;

    /// The most of one voter; beyond it its oldest is forgotten. An honest contact passes on all
    /// that a liar sends, and that must not displace the others'.
    static final int MAX_PER_VOTER = 4;

    private final List<Attestation> attestations = new ArrayList<>(4);
    private @Nullable NodeOutcome outcome;

    public void add(Attestation attestation) {
        int oldest = -1;
        int ofVoter = 0;
        for (int i = 0; i < attestations.size(); i++)
            if (attestations.get(i).voter().equals(attestation.voter()) && ofVoter++ == 0)
                oldest = i;
        if (ofVoter == MAX_PER_VOTER) attestations.remove(oldest);
        if (attestations.size() < MAX_ATTESTATIONS) attestations.add(attestation);
    }

    public void claim(NodeOutcome claimed) {
        outcome = claimed;
    }

    public boolean isRefusal(ErrorCode code) {
        return outcome instanceof Refusal refused && refused.code() == code;
    }

    public Optional<Outcome.Done> done() {
        return outcome instanceof Outcome.Done done ? Optional.of(done) : Optional.empty();
    }

    List<Attestation> attestations() {
        return attestations;
    }
}
