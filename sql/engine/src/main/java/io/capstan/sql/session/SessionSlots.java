package io.capstan.sql.session;

import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.api.SqlReplication;
import io.capstan.sql.api.SqlSlots;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Creates, takes and drops replication slots for one session.
///
/// Invariant: only the session that a slot names as its user moves it. Another one takes its place
/// only if no node lists that session, so a slot never waits for a node that is lost.
final class SessionSlots {
    private static final long POLL_MILLIS = 200;

    private final SessionContext context;
    private final List<String> temporary = new ArrayList<>();

    SessionSlots(SessionContext context) {
        this.context = context;
    }

    private SqlReplication cluster() {
        context.deadline().requireThread();
        return context.environment()
                .replication()
                .orElseThrow(
                        () -> SqlException.unsupported("logical replication without a cluster"));
    }

    private SqlSlots slots() {
        return cluster().slots();
    }

    SqlHistory history(WaitLimit limit) {
        return cluster().history(context.database().name(), limit);
    }

    long systemId() {
        return cluster().systemId();
    }

    List<ReplicationSlot> all() {
        return context.environment().replication().isEmpty() ? List.of() : slots().all();
    }

    /// No acknowledged commit lies beyond it. A reader that starts there loses no later one.
    long currentPosition() {
        long millis = context.environment().unixMicros() / 1_000;
        if (context.environment().replication().isEmpty()) return 0;
        if (!context.side().isTentative() && !context.database().isCutOff())
            millis =
                    Math.max(millis, new HybridTime(context.statement().exportSnapshot()).millis());
        return LogPosition.commit(millis);
    }

    void requireRight() {
        var access = context.access();
        if (!access.isSuperuser()
                && !access.roles().graph().has(access.identity().role(), "replication"))
            throw access.denial("must be superuser or replication role to use replication slots");
    }

    private ReplicationSlot.User self() {
        return new ReplicationSlot.User(
                context.activity().processId(), context.activity().startMicros());
    }

    ReplicationSlot create(String name, String plugin, boolean isTemporary) {
        requireValid(name, plugin);
        context.database().store().require(Feature.REPLICATION_SLOTS, "a replication slot");
        List<ReplicationSlot> others = withoutAbandoned();
        if (others.size() >= ReplicationSlot.MAX_SLOTS)
            throw new SqlException(
                            SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                            "all replication slots are in use")
                    .withHint(
                            "A cluster has "
                                    + ReplicationSlot.MAX_SLOTS
                                    + ". Drop one of pg_replication_slots with pg_drop_replication_slot.");
        SqlHistory history = history(context.deadline());
        long databaseId = history.databaseId();
        long start = LogPosition.reachedAt(history.settle());
        var slot =
                new ReplicationSlot(
                        name,
                        context.environment().randomLong(),
                        context.database().name(),
                        databaseId,
                        isTemporary,
                        isTemporary ? Optional.of(self()) : Optional.empty(),
                        start,
                        start,
                        Optional.empty());
        if (isTemporary) temporary.add(name);
        if (!slots().add(slot, context.access().identity().role()))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT, "replication slot \"%s\" already exists", name);
        return slot;
    }

    private static void requireValid(String name, String plugin) {
        if (!name.matches("[a-z0-9_]{1,63}"))
            throw SqlErrors.of(
                            SqlState.INVALID_NAME, "replication slot name \"%s\" is invalid", name)
                    .withHint("It has 1 to 63 lower case letters, numbers and underscores.");
        if (!plugin.equals(ReplicationSlot.PLUGIN))
            throw SqlException.unsupported("the output plugin \"" + plugin + '"')
                    .withHint("Use pgoutput.");
    }

    /// Removes the temporary slots whose sessions have ended with their nodes.
    private List<ReplicationSlot> withoutAbandoned() {
        List<ReplicationSlot> left = new ArrayList<>();
        for (ReplicationSlot slot : slots().all()) {
            List<String> silent = new ArrayList<>();
            if (!slot.isTemporary()
                    || isUsed(slot, silent)
                    || !silent.isEmpty()
                    || !slots().remove(slot)) left.add(slot);
        }
        return left;
    }

    private boolean isUsed(ReplicationSlot slot, List<String> silentNodes) {
        return slot.user().isPresent()
                && context
                        .directory()
                        .sessions(false, context.deadline(), silentNodes::add)
                        .stream()
                        .anyMatch(session -> session.asSlotUser().equals(slot.user().get()));
    }

    private boolean isUsedByOther(ReplicationSlot slot) {
        return !slot.user().equals(Optional.of(self())) && isUsed(slot, new ArrayList<>());
    }

    private ReplicationSlot find(String name) {
        return slots().update(name, UnaryOperator.identity()).orElseThrow(() -> missing(name));
    }

    void drop(String name, boolean waits) {
        for (ReplicationSlot slot = find(name); ; slot = find(name)) {
            if (isUsedByOther(slot)) {
                if (!waits) throw inUse(slot);
                context.deadline().sleep(POLL_MILLIS);
            } else if (slots().remove(slot)) return;
        }
    }

    /// Before the database is dropped.
    void dropAllOf(String database) {
        List<ReplicationSlot> own =
                all().stream().filter(slot -> slot.database().equals(database)).toList();
        if (own.stream().anyMatch(this::isUsedByOther))
            throw SqlErrors.of(
                    SqlState.OBJECT_IN_USE,
                    "database \"%s\" is used by an active logical replication slot",
                    database);
        own.forEach(slot -> drop(slot.name(), false));
    }

    /// Makes this session the slot's user, until [#release].
    ReplicationSlot take(String name) {
        ReplicationSlot found = find(name);
        if (!found.database().equals(context.database().name()))
            throw SqlErrors.of(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "replication slot \"%s\" was not created in this database",
                    name);
        if (found.loss().isPresent()) throw lost(found);
        if (isUsedByOther(found)
                || (found.isTemporary() && !found.user().equals(Optional.of(self()))))
            throw inUse(found);
        return slots().update(
                        name,
                        slot -> {
                            if (slot.id() != found.id()) throw missing(name);
                            if (!slot.user().equals(found.user())
                                    && slot.user().filter(user -> !user.equals(self())).isPresent())
                                throw inUse(slot);
                            return slot.usedBy(Optional.of(self()));
                        })
                .orElseThrow(() -> missing(name));
    }

    /// Throws if the slot is no longer this session's.
    ReplicationSlot update(ReplicationSlot taken, UnaryOperator<ReplicationSlot> change) {
        return slots().update(
                        taken.name(),
                        slot -> {
                            if (slot.id() != taken.id()) throw missing(taken.name());
                            if (!slot.user().equals(taken.user()))
                                throw SqlErrors.of(
                                        SqlState.OBJECT_IN_USE,
                                        "another session has taken replication slot \"%s\" while this one's node did not answer",
                                        slot.name());
                            return change.apply(slot);
                        })
                .orElseThrow(() -> missing(taken.name()));
    }

    /// If it fails, the reader gets some transactions again, and the slot is free once the session
    /// has ended.
    void release(ReplicationSlot taken, UnaryOperator<ReplicationSlot> lastChange) {
        try {
            var _ =
                    update(
                            taken,
                            slot ->
                                    lastChange.apply(
                                            slot.isTemporary()
                                                    ? slot
                                                    : slot.usedBy(Optional.empty())));
        } catch (KvException | SqlException _) {
            // The stream's own failure says more.
        }
    }

    void close() {
        try {
            for (String name : temporary)
                slots().update(name, UnaryOperator.identity())
                        .filter(slot ->
                                slot.isTemporary() && slot.user().equals(Optional.of(self())))
                        .ifPresent(slots()::remove);
        } catch (KvException _) {
            // Whoever creates the next slot removes them.
        }
    }

    static SqlException lost(ReplicationSlot slot) {
        return SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "can no longer get changes from replication slot \"%s\"",
                        slot.name())
                .withDetail("It is lost, because " + slot.loss().orElseThrow() + ".")
                .withHint("Drop it, and copy the tables again with a new slot.");
    }

    private static SqlException missing(String name) {
        return SqlErrors.of(
                SqlState.UNDEFINED_OBJECT, "replication slot \"%s\" does not exist", name);
    }

    private static SqlException inUse(ReplicationSlot slot) {
        return SqlErrors.of(
                SqlState.OBJECT_IN_USE,
                "replication slot \"%s\" is active for PID %s",
                slot.name(),
                slot.user().orElseThrow().processId());
    }
}
