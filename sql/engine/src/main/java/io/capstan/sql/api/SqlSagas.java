package io.capstan.sql.api;

import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The cluster's sagas, as SQL starts and shows them. Many threads call it at once. Its methods
/// wait, and throw a `SqlException` or a `KvException`.
public interface SqlSagas {
    /// `definition` is the text of a saga's file, whose steps use `database` unless they name
    /// another. `input` is a JSON object.
    record Start(
            String owner,
            String database,
            String id,
            String definition,
            String input,
            Scope scope) {}

    /// Where an id is unique. An empty part stands for all databases, or for all owners.
    record Scope(String databaseId, String owner) {
        public static final Scope CLUSTER = new Scope("", "");
    }

    /// `steps` is a JSON array.
    record Saga(
            String id,
            String name,
            String owner,
            String state,
            boolean needsDecision,
            String detail,
            long startedUnixMillis,
            long updatedUnixMillis,
            String steps) {}

    /// Checks the saga, and stores it in the transaction unless it exists. Returns what makes it
    /// run without delay after the commit; that does not wait, and does nothing if the writes were
    /// undone. The check includes its statements only if it `plansSql`.
    Runnable start(Start saga, KvTransaction transaction, boolean plansSql);

    /// Each owner in the database can have one. A saga that SQL has not started comes last.
    List<Saga> find(String databaseId, String id);

    /// Newest first, and without the results of steps. Without an `owner`, those of all.
    void list(String databaseId, Optional<String> owner, Consumer<Saga> each);
}
