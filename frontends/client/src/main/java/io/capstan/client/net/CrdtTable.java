package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.crdt.CrdtValue;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.version.ConflictRule;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// The counters, sets, maps and registers of a table with `conflict=crdt`; see [Table#crdts].
public final class CrdtTable {
    private final Table table;

    CrdtTable(Table table) {
        if (table.policy()
                .quorum()
                .filter(quorum -> quorum.conflict() == ConflictRule.CRDT)
                .isEmpty())
            throw CapstanException.refused(
                    ErrorCode.WRONG_TYPE,
                    "table "
                            + table.name()
                            + " keeps plain values; use a table that was created with conflict=crdt");
        this.table = table;
    }

    public CrdtRead get(Bytes key) {
        return get(key, ReadOptions.DEFAULT).value();
    }

    public Response<CrdtRead> get(Bytes key, ReadOptions options) {
        return CapstanClient.await(getAsync(key, options));
    }

    public CompletionStage<Response<CrdtRead>> getAsync(Bytes key, ReadOptions options) {
        return table.withReceipts()
                .siblingsAsync(key, options)
                .thenApply(answer -> answer.map(CrdtTable::read));
    }

    private static CrdtRead read(Siblings found) {
        return new CrdtRead(
                found.values().stream().findFirst().map(json -> CrdtValue.fromJson(json.utf8())),
                found.context());
    }

    public Receipt update(Bytes key, CrdtUpdate update) {
        return table.awaitWrite(() -> updateAsync(key, update));
    }

    /// An update that removes and has no context reads the key first, so updates that are submitted
    /// after it may overtake it. That read sees the session's own writes, unless the table's floor
    /// forbids that level.
    public CompletionStage<Receipt> updateAsync(Bytes key, CrdtUpdate update) {
        if (update.lacksContext())
            return table.siblingsAsync(key, levelOfContext())
                    .thenCompose(read -> updateAsync(key, update.withContext(read.context())));
        return table.commandWithReceipt(Requests.operation(List.of(), List.of(update.toPut(key))))
                .thenApply(Response::receipt);
    }

    private ReadOptions levelOfContext() {
        Consistency usual = table.defaultLevel();
        Consistency own = Consistency.READ_YOUR_WRITES;
        boolean isAllowed = table.policy().floor().map(own::isAtLeast).orElse(true);
        return ReadOptions.at(isAllowed && !usual.isAtLeast(own) ? own : usual);
    }
}
