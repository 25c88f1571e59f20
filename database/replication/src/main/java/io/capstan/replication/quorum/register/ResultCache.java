package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The results of the requests that a register has answered. They are part of its value, so a
/// quorum that agrees on the value agrees on them, too, and a retry through any coordinator gets
/// the original answer.
///
/// For each client, results are kept from the lowest number on that the client still awaited. A
/// client is removed once all its requests have expired. A failed condition is a result like any
/// other: otherwise a retry could find the condition true, and write what the client was told was
/// not written.
///
/// At most [#MAX_CLIENTS] clients are stored; a request from another one is refused.
record ResultCache(SortedMap<ClientId, ClientResults> clients) {
    static final int MAX_CLIENTS = 1024;

    static final ResultCache EMPTY = new ResultCache(new TreeMap<>());

    /// `results`: for each request number, the ballot under which it wrote; zero if its condition
    /// failed.
    record ClientResults(
            long lowestAwaited, HybridTime expiry, SortedMap<Long, HybridTime> results) {}

    static ResultCache of(RowVersion version) {
        return version.resultCache().isEmpty() ? EMPTY : decode(version.resultCache());
    }

    /// The result of the request; empty if it has none.
    Optional<HybridTime> resultOf(RequestId id) {
        ClientResults client = clients.get(id.client());
        return client == null
                ? Optional.empty()
                : Optional.ofNullable(client.results.get(id.number()));
    }

    /// Whether the request is so old that its client already has the answer.
    boolean hasForgotten(RequestId id) {
        ClientResults client = clients.get(id.client());
        return client != null && id.number() < client.lowestAwaited;
    }

    boolean hasRoomFor(ClientId client) {
        return clients.containsKey(client) || clients.size() < MAX_CLIENTS;
    }

    /// These results and one more.
    ResultCache withResult(RequestTag tag, HybridTime result) {
        RequestId id = tag.id();
        ClientResults before =
                clients.getOrDefault(
                        id.client(), new ClientResults(0, HybridTime.ZERO, new TreeMap<>()));
        long lowest = Math.max(before.lowestAwaited, Math.min(tag.lowestAwaited(), id.number()));
        TreeMap<Long, HybridTime> results = new TreeMap<>(before.results.tailMap(lowest));
        results.put(id.number(), result);
        TreeMap<ClientId, ClientResults> next = new TreeMap<>(clients);
        next.put(
                id.client(),
                new ClientResults(lowest, HybridTime.max(before.expiry, tag.expiry()), results));
        return new ResultCache(next);
    }

    /// These results without clients whose requests had all expired by then.
    ResultCache withoutExpired(HybridTime horizon) {
        TreeMap<ClientId, ClientResults> next = new TreeMap<>(clients);
        next.values().removeIf(client -> horizon.isAfter(client.expiry));
        return new ResultCache(next);
    }

    Bytes encode() {
        WireWriter out = new WireWriter(32 * clients.size() + 2);
        out.varint(clients.size());
        clients.forEach((id, client) -> {
            out.i64(id.value()).varint(client.lowestAwaited);
            HybridTimeCodec.INSTANCE.write(client.expiry, out);
            out.varint(client.results.size());
            client.results.forEach(
                    (number, result) -> HybridTimeCodec.INSTANCE.write(result, out.varint(number)));
        });
        return out.bytes();
    }

    private static ResultCache decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        TreeMap<ClientId, ClientResults> clients = new TreeMap<>();
        for (int i = in.count(); i > 0; i--) {
            ClientId id = new ClientId(in.i64());
            long lowest = in.varint();
            HybridTime until = HybridTimeCodec.INSTANCE.read(in);
            TreeMap<Long, HybridTime> results = new TreeMap<>();
            for (int j = in.count(); j > 0; j--)
                results.put(in.varint(), HybridTimeCodec.INSTANCE.read(in));
            clients.put(id, new ClientResults(lowest, until, results));
        }
        in.requireEnd();
        return new ResultCache(clients);
    }
}
