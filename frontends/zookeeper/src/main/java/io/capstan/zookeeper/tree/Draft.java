package io.capstan.zookeeper.tree;

import io.capstan.core.Bytes;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.zookeeper.call.Batch;
import io.capstan.zookeeper.call.Caller;
import io.capstan.zookeeper.call.Change;
import io.capstan.zookeeper.call.Code;
import io.capstan.zookeeper.call.NodePaths;
import io.capstan.zookeeper.call.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The tree as one request changes it. Nothing reaches the rows before [#commit], so a `multi` that
/// fails leaves no trace.
final class Draft {
    private static final int FREE_NODE_BYTES = 512;
    private static final int BYTES_PER_STEP = 16;

    final ProgramRows rows;
    final Caller caller;
    State state;

    private final Map<Bytes, Optional<Bytes>> writes = new LinkedHashMap<>();
    private final List<Change> changes = new ArrayList<>();
    private boolean hasZxid;

    Draft(ProgramRows rows, State state, Caller caller) {
        this.rows = rows;
        this.state = state;
        this.caller = caller;
    }

    /// The request's own. One that never asks takes none.
    long zxid() {
        if (!hasZxid) state = state.at(state.zxid() + 1);
        hasZxid = true;
        return state.zxid();
    }

    long nowMillis() {
        return rows.time().millis();
    }

    Optional<Bytes> get(Bytes key) {
        return !writes.isEmpty() && writes.containsKey(key)
                ? Objects.requireNonNull(writes.get(key))
                : rows.value(key);
    }

    void put(Bytes key, Bytes value) {
        writes.put(key, Optional.of(value));
    }

    void delete(Bytes key) {
        writes.put(key, Optional.empty());
    }

    void schedule(Bytes key, long atMillis, long graceMillis, Step step) {
        var batch =
                new Batch(Batch.Mode.FREEING, List.of(Batch.Submission.of(Caller.INTERNAL, step)));
        put(
                key,
                new Deadline(atMillis, graceMillis, Batch.PROGRAM, batch.call().arguments())
                        .encode());
    }

    Optional<Znode> find(String path) {
        return NodePaths.isValid(path)
                ? get(RowKeys.node(path)).map(value -> decode(path, value))
                : Optional.empty();
    }

    /// A `multi` may read one node with a long ACL thousands of times from its own writes.
    private Znode decode(String path, Bytes value) {
        rows.spend(Math.max(0, value.length() - FREE_NODE_BYTES) / BYTES_PER_STEP);
        return Znode.decode(path, value);
    }

    Znode require(String path) {
        return find(path).orElseThrow(Code.NO_NODE::rejection);
    }

    Znode require(String path, int permissions) {
        Znode node = require(path);
        if (!node.acl.allows(caller, permissions)) throw Code.NO_AUTH.rejection();
        return node;
    }

    void store(Znode node) {
        put(RowKeys.node(node.path), node.encode());
    }

    void announce(int type, Znode node) {
        changes.add(new Change(zxid(), type, node.path, node.acl));
    }

    /// Further changes may follow, with the same zxid.
    void commit(ChangeLog log) {
        writes.forEach((key, value) ->
                value.ifPresentOrElse(its -> rows.put(key, its), () -> rows.delete(key)));
        changes.forEach(log::add);
        writes.clear();
        changes.clear();
    }
}
