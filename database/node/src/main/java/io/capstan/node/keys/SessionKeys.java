package io.capstan.node.keys;

import io.capstan.core.Bytes;
import io.capstan.core.attest.SessionKey;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.keys.MacKeys;
import io.capstan.core.request.Request;
import java.util.LinkedHashMap;
import java.util.Optional;

/// The public keys of client sessions. Each is kept under the client or router that has sent it, so
/// that nobody can replace the key of another's request.
final class SessionKeys {
    /// The most keys; beyond it the least recently used is forgotten. Every request brings its key.
    static final int MAX_SESSIONS = 8_192;

    private record Source(NodeId sender, ClientId session) {}

    private static final class Known {
        final SessionKey key;
        Optional<MacKeys> shared = Optional.empty();

        Known(SessionKey key) {
            this.key = key;
        }
    }

    private final Keyring keyring;
    private final LinkedHashMap<Source, Known> sessions = new LinkedHashMap<>(16, 0.75f, true);

    SessionKeys(Keyring keyring) {
        this.keyring = keyring;
    }

    void put(NodeId sender, SessionKey key) {
        Source source = new Source(sender, key.session());
        Known known = sessions.get(source);
        if (known != null && known.key.equals(key)) return;
        sessions.put(source, new Known(key));
        if (sessions.size() > MAX_SESSIONS) sessions.pollFirstEntry();
    }

    /// The key that the request's origin has sent for it.
    Optional<SessionKey> of(Request request) {
        return of(request.origin(), request.id());
    }

    Optional<SessionKey> of(NodeId sender, RequestId id) {
        return Optional.ofNullable(sessions.get(new Source(sender, id.client())))
                .map(its -> its.key);
    }

    /// Empty if there is no usable key.
    Bytes mac(NodeId sender, RequestId id, Bytes data) {
        Known known = sessions.get(new Source(sender, id.client()));
        if (known == null) return Bytes.EMPTY;
        if (known.shared.isEmpty()) known.shared = keyring.sharedWith(known.key.agreementKey());
        return known.shared.map(keys -> keys.mac(data)).orElse(Bytes.EMPTY);
    }
}
