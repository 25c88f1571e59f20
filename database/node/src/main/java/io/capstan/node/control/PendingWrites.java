package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Request;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The runner's changes of the system table that have no answer yet.
///
/// Invariant: at most one is in progress for each subject, which is the key of the row that the
/// change is about.
final class PendingWrites {
    private final SystemTableRequests calls;
    private final SortedMap<RequestId, Bytes> subjects = new TreeMap<>();

    PendingWrites(SystemTableRequests calls) {
        this.calls = calls;
    }

    boolean isPending(Bytes subject) {
        return subjects.containsValue(subject);
    }

    /// Does nothing if the subject has a change in progress; the runner derives it again later.
    void write(Turn turn, Bytes subject, List<Condition> conditions, List<Mutation> mutations) {
        if (isPending(subject) || !calls.hasRoom()) return;
        Request call = calls.change(turn.now(), conditions, mutations);
        subjects.put(call.id(), subject);
        turn.out().call(call);
    }

    void start(Turn turn, JobStart jobs) {
        write(turn, CatalogKeys.NEXT_JOB, jobs.conditions(), jobs.mutations());
    }

    void answered(RequestId call) {
        subjects.remove(call);
    }
}
