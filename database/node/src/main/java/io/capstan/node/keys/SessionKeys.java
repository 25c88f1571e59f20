package io.capstan.node.keys;

import io.capstan.core.Bytes;
import io.capstan.core.attest.SessionKey;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.keys.MacKeys;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.request.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The public keys of client sessions. Each is kept under the client or router that has sent it, so
/// that nobody can replace the key of another's request. A client has one for each table, so it
/// cannot push those of others out either.
final class SessionKeys {
    /// The most keys; beyond it the least recently used is forgotten. Requests bring theirs again.
    static final int MAX_SESSIONS = 8_192;

    private record Source(NodeId sender, TableId table, long session) {
        static Source of(NodeId sender, TableId table, ClientId session) {
            return new Source(sender, table, sender.isClient() ? 0 : session.value());
        }
    }

    /// One key, and what the node has done with it.
    final class Known {
        final SessionKey key;
        private Optional<MacKeys> shared = Optional.empty();
        private final List<NodeId> sentTo = new ArrayList<>();
        private long sentInTurn;

        private Known(SessionKey key) {
            this.key = key;
        }

        /// Empty if the key is unusable.
        Bytes mac(Bytes data) {
            if (shared.isEmpty()) shared = sharedWith(key.agreementKey());
            return shared.map(keys -> keys.mac(data)).orElse(Bytes.EMPTY);
        }

        /// True once for each voter and turn: the requests of a turn share a frame.
        boolean isDueFor(NodeId voter, long turn) {
            if (sentInTurn != turn) sentTo.clear();
            sentInTurn = turn;
            return !sentTo.contains(voter) && sentTo.add(voter);
        }
    }

    private final Keyring keyring;
    private final LinkedHashMap<Source, Known> sessions = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<Bytes, MacKeys> derived = new LinkedHashMap<>();

    SessionKeys(Keyring keyring) {
        this.keyring = keyring;
    }

    /// A session has one key for all routers and tables, and deriving is slow.
    private Optional<MacKeys> sharedWith(Bytes agreementKey) {
        MacKeys keys =
                derived.computeIfAbsent(agreementKey, its -> keyring.sharedWith(its).orElse(null));
        if (derived.size() > MAX_SESSIONS) derived.pollFirstEntry();
        return Optional.ofNullable(keys);
    }

    void put(NodeId sender, SessionKey key) {
        if (key.agreementKey().length() != PublicKeys.KEY_BYTES) return;
        Source source = Source.of(sender, key.table(), key.session());
        Known known = sessions.get(source);
        if (known != null && known.key.equals(key)) return;
        sessions.put(source, new Known(key));
        if (sessions.size() > MAX_SESSIONS) sessions.pollFirstEntry();
    }

    /// The key that `sender` has sent for the request.
    @Nullable Known of(NodeId sender, Request request) {
        ClientId session = request.id().client();
        Known known = sessions.get(Source.of(sender, request.table(), session));
        return known != null && known.key.session().equals(session) ? known : null;
    }
}
