package io.capstan.etcd.keyspace;

import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Migration;
import io.capstan.kernel.program.ProgramRows;

/// One step of a migration. The first one claims a keyspace that no client has written, and removes
/// what an abandoned migration has left there. Clients cannot write until the last one.
record Import(ProgramRows rows, State state, History history, Leases leases) {
    /// The first step is repeated for each batch of so many rows.
    private static final int REMOVAL_STEP = 48;

    /// Returns false if the step must be sent again.
    boolean step(Migration.ImportRequest request) {
        boolean isRepeated =
                request.step() == state.migrationStep
                        && (request.last()
                                ? state.migration == 0
                                : request.migration() == state.migration);
        if (isRepeated && request.step() > 0) return true;
        if (request.step() == 1 && request.migration() != 0) return claim(request.migration());
        if (state.migration == 0
                || request.migration() != state.migration
                || request.step() != state.migrationStep + 1)
            throw EtcdError.NOT_MIGRATING.exception();
        for (KeyValue kv : request.kvs()) history.append(history.newest(kv.key()), kv);
        for (Lease.GrantRequest lease : request.leases()) {
            leases.set(lease.id(), lease.ttl());
            leases.renew(lease.id());
        }
        state.revision = Math.max(state.revision, request.revision());
        if (request.compacted() > 0)
            state.compacted = state.released = Math.min(state.revision, request.compacted());
        state.migrationStep++;
        if (request.last()) state.migration = state.order = 0;
        return true;
    }

    private boolean claim(long migration) {
        if (state.migration == 0 && (state.revision > 1 || !leases.list().leases().isEmpty()))
            throw EtcdError.NOT_EMPTY.exception();
        int[] removed = {0};
        rows.scan(
                RowKeys.ALL,
                row -> {
                    rows.delete(row.key());
                    return ++removed[0] < REMOVAL_STEP;
                });
        state.migration = migration;
        state.migrationStep = removed[0] < REMOVAL_STEP ? 1 : 0;
        state.revision = 1;
        state.compacted = State.NEVER_COMPACTED;
        state.swept = Place.NONE;
        state.released = state.bytes = state.order = 0;
        return state.migrationStep == 1;
    }
}
