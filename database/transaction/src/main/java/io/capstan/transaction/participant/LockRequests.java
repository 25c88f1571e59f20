package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.HeldLocks;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.transaction.participant.LockTable.Access;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes the locks that requests need at a leader, and passes each request on once it has them.
///
/// A transaction keeps its locks until it ends or its lease runs out. A plain write that meets a
/// lock queues like a transaction, and releases its locks as soon as it is proposed.
///
/// Invariants, which each tick checks
/// 1. Whoever holds or awaits a lock has a lease, so no lock stays for ever.
/// 2. An open request is in the queue of the next lock that it wants, so a release wakes it.
final class LockRequests {
    /// The most locked rows in a shard, and the most owners; further requests are refused with
    /// `CAP-1103`.
    private static final int MAX_LOCKS = 4 * TransactionLimits.MAX_ROWS;

    private static final int MAX_OWNERS = 65_536;

    /// A request is answered before the router or the client would repeat it and so make its
    /// outcome uncertain.
    static final int MAX_WAIT_MILLIS = 500;

    private record WantedLock(Bytes key, Access access) {}

    private record OpenRequest(
            Request request, ArrayDeque<WantedLock> wanted, WaitPolicy policy, long answerAtNanos) {
        boolean isPlainWrite() {
            return request.operation() instanceof Command;
        }
    }

    private static final class LockOwner {
        Attempt attempt;
        long leaseEndNanos;
        List<Attempt> waitsFor = List.of();
        boolean preparesParts;
        @Nullable OpenRequest open;

        LockOwner(Attempt attempt) {
            this.attempt = attempt;
        }

        TransactionId id() {
            return attempt.transaction();
        }
    }

    private final ParticipantContext context;
    private final LockTable table = new LockTable();
    private final LeaseClock leaseClock = new LeaseClock();
    private final Map<TransactionId, LockOwner> owners = new LinkedHashMap<>();
    private long plainWrites;

    LockRequests(ParticipantContext context) {
        this.context = context;
    }

    boolean isEmpty() {
        return owners.isEmpty();
    }

    /// Takes the locks only if nobody is in their way and `read` has an answer, which it returns.
    <T> @Nullable T lockIfFree(RowsToRead target, LockRequest lock, Supplier<@Nullable T> read) {
        TransactionId id = lock.attempt().transaction();
        LockOwner known = owners.get(id);
        if (isFull() || (known != null && known.open != null)) return null;
        ArrayDeque<WantedLock> wanted = wanted(target, lock);
        for (WantedLock each : wanted)
            if (!table.isAvailable(id, each.key(), each.access())) return null;
        T answer = read.get();
        if (answer == null) return null;
        LockOwner owner = renewed(lock.attempt());
        if (!mayWaitElsewhere(owner, wanted)) owner.waitsFor = List.of();
        for (WantedLock each : wanted) table.grant(id, each.key(), each.access());
        return answer;
    }

    void lock(Request request, RowsToRead target, LockRequest lock) {
        start(
                lock.attempt(),
                new OpenRequest(
                        request,
                        wanted(target, lock),
                        lock.policy(),
                        inMillis(Math.min(lock.pollMillis(), MAX_WAIT_MILLIS))));
    }

    void plainWrite(Request request, Command command) {
        TransactionId id = new TransactionId(context.now().hybrid().millis(), ++plainWrites);
        List<Bytes> keys = keysToLock(id, command);
        if (keys.isEmpty()) {
            context.submit(request);
            return;
        }
        start(
                Attempt.first(id),
                new OpenRequest(
                        request,
                        wanted(keys, Access.WRITE),
                        WaitPolicy.WAIT,
                        inMillis(MAX_WAIT_MILLIS)));
    }

    /// None if nothing is in the way. A program may write any of its keys, so it waits for all
    /// locks among them, and for a lock on the whole shard.
    private List<Bytes> keysToLock(TransactionId id, Command command) {
        if (!(command instanceof Command.Program program))
            return lockedKey(id, command).isEmpty()
                    ? List.of()
                    : command.writes().stream().map(Mutation::key).sorted().toList();
        KeyRange keys = program.call().keys();
        List<Bytes> locked = table.lockedKeysIn(keys);
        return locked.isEmpty() && !table.isAvailable(id, LockTable.WHOLE_SHARD, Access.WRITE_SOME)
                ? List.of(keys.from().concat(Bytes.wrap(new byte[1])))
                : locked;
    }

    /// A commit does not wait for locks, since it may be prepared elsewhere. Its client takes the
    /// locks and tries again.
    Optional<NodeOutcome> commitRefusal(TransactionId id, TransactionCommand command) {
        if (!command.fields().isEmpty()) {
            Optional<NodeOutcome> lost = lostLockRefusal(id, command.rows());
            if (lost.isPresent()) return lost;
        }
        if (isEmpty()) return Optional.empty();
        return lockedKey(id, command).map(key -> locked(ErrorCode.ROW_LOCKED, id, key));
    }

    private Optional<NodeOutcome> lostLockRefusal(TransactionId id, ReadWriteSet rows) {
        BitSet needed = rows.neededLocks();
        for (int i = 0; i < rows.keyReads().size(); i++) {
            Bytes key = rows.keyReads().get(i).key();
            if (needed.get(i) && !table.holds(id, key, Access.READ))
                return Optional.of(
                        new Refusal(
                                ErrorCode.TRANSACTION_CONFLICT,
                                "the lock on the absent key "
                                        + key
                                        + " was lost, so another transaction may have had it; run the transaction again"));
        }
        return Optional.empty();
    }

    /// For a block, it searches the locks instead if they are fewer.
    private List<Mutation> mayBeLocked(List<Mutation> writes) {
        if (!(writes instanceof PackedPuts block) || table.size() > block.size()) return writes;
        var keys = new KeyRange(block.key(0), block.key(block.size() - 1).prefixEnd());
        return table.lockedKeysIn(keys).isEmpty() ? List.of() : writes;
    }

    private Optional<Bytes> lockedKey(TransactionId id, Command command) {
        for (Mutation write : mayBeLocked(command.writes()))
            if (!table.isAvailable(id, write.key(), Access.WRITE)) return Optional.of(write.key());
        boolean mayWrite =
                command.writes().isEmpty()
                        || table.isAvailable(id, LockTable.WHOLE_SHARD, Access.WRITE_SOME);
        return mayWrite ? Optional.empty() : Optional.of(LockTable.WHOLE_SHARD);
    }

    boolean holds(LockRequest lock, Bytes key) {
        return table.holds(lock.attempt().transaction(), key, access(lock.mode()));
    }

    boolean isOwner(TransactionId id) {
        return owners.containsKey(id);
    }

    SortedSet<TransactionId> ownersOf(Predicate<Bytes> keys) {
        SortedSet<TransactionId> found = new TreeSet<>();
        Predicate<Bytes> matches = key -> !key.isEmpty() && keys.test(key);
        for (TransactionId id : owners.keySet())
            if (table.holds(id, LockTable.WHOLE_SHARD, Access.READ)
                    || table.keysOf(id).stream().anyMatch(matches)
                    || table.awaitedKey(id).filter(matches).isPresent()) found.add(id);
        return found;
    }

    boolean preparesParts(Attempt attempt) {
        LockOwner owner = owners.get(attempt.transaction());
        return owner != null && owner.preparesParts && owner.attempt.equals(attempt);
    }

    void renew(TransactionQuery.RenewLocks renewal) {
        boolean isKnown = owners.containsKey(renewal.attempt().transaction());
        if (!isKnown && (!renewal.preparesParts() || isFull())) return;
        LockOwner owner = renewed(renewal.attempt());
        owner.waitsFor = renewal.waitsFor().stream().limit(TransactionLimits.MAX_BLOCKERS).toList();
        owner.preparesParts = renewal.preparesParts();
    }

    /// A late release of an earlier attempt leaves the locks of the current one alone.
    void release(Attempt attempt) {
        LockOwner owner = owners.get(attempt.transaction());
        if (owner == null || owner.attempt.number() > attempt.number()) return;
        remove(owner);
        continueGranted();
    }

    void unlock(Attempt attempt, List<Bytes> keys) {
        LockOwner owner = owners.get(attempt.transaction());
        if (owner == null || owner.attempt.number() > attempt.number()) return;
        answerPending(owner);
        table.leaveQueue(owner.id());
        table.release(owner.id(), new LinkedHashSet<>(keys));
        continueGranted();
    }

    void weaken(HeldLocks remaining) {
        LockOwner owner = owners.get(remaining.attempt().transaction());
        if (owner == null || owner.attempt.number() > remaining.attempt().number()) return;
        answerPending(owner);
        table.leaveQueue(owner.id());
        for (Bytes key : remaining.keys()) table.weaken(owner.id(), key, access(remaining.mode()));
        continueGranted();
    }

    void passQueue(Attempt attempt) {
        table.passQueue(attempt.transaction());
        continueGranted();
    }

    /// The locks of all transactions, for the next leader.
    List<HeldLocks> held() {
        List<HeldLocks> all = new ArrayList<>();
        for (LockOwner owner : owners.values()) {
            if (owner.open != null && owner.open.isPlainWrite()) continue;
            Map<LockMode, List<Bytes>> keys = new TreeMap<>();
            for (Bytes key : table.keysOf(owner.id()))
                keys.computeIfAbsent(mode(table.accessOf(owner.id(), key)), _ -> new ArrayList<>())
                        .add(key);
            keys.forEach((mode, its) -> all.add(new HeldLocks(owner.attempt, mode, its)));
        }
        return all;
    }

    /// Takes over locks of the previous leader, with a new lease.
    void adopt(HeldLocks held) {
        LockOwner owner = renewed(held.attempt());
        for (Bytes key : held.keys()) {
            boolean announcesWriter = key.isEmpty() && held.mode() == LockMode.KEY_SHARED;
            table.tryLock(
                    owner.id(), key, announcesWriter ? Access.WRITE_SOME : access(held.mode()));
        }
    }

    /// The store reserves the step's rows now, so their locks end. Whoever waits asks again, and
    /// meets the staged part first. It must not hold such a lock meanwhile: the part's transaction
    /// may want it again.
    void staged(TransactionCommand.Stage step) {
        Set<Bytes> keys = new LinkedHashSet<>(step.keys());
        for (LockOwner owner : owners.values()) {
            if (owner.open != null && owner.open.isPlainWrite()) continue;
            answerPending(owner);
            if (table.awaitedKey(owner.id()).filter(keys::contains).isPresent())
                table.leaveQueue(owner.id());
        }
        table.release(step.attempt().transaction(), keys);
        continueGranted();
    }

    /// Answers requests that have waited long enough, and ends leases.
    void tick() {
        long now = context.now().monotonicNanos();
        long leaseNow = leaseClock.nanosAt(now);
        for (LockOwner owner : List.copyOf(owners.values())) {
            OpenRequest open = owner.open;
            boolean isDue = open != null && open.answerAtNanos() <= now;
            if (owner.leaseEndNanos <= leaseNow || (isDue && open != null && open.isPlainWrite()))
                remove(owner);
            else if (isDue) answerPending(owner);
            continueGranted();
        }
        checkInvariants();
    }

    private void checkInvariants() {
        table.checkInvariants(owners.keySet());
        for (LockOwner owner : owners.values()) {
            if (owner.open == null) continue;
            WantedLock next = owner.open.wanted().peek();
            Invariant.check(
                    next != null && table.awaitedKey(owner.id()).equals(Optional.of(next.key())),
                    "the open request of %s is not in the queue for %s",
                    owner.id(),
                    next);
        }
    }

    /// The replica no longer leads: the protocol will redirect the waiting requests.
    void submitWaiting() {
        for (LockOwner owner : owners.values())
            if (owner.open != null) context.submit(owner.open.request());
    }

    void addActivities(List<TransactionActivity> activities) {
        for (LockOwner owner : owners.values()) {
            if (owner.open != null && owner.open.isPlainWrite()) continue;
            List<Bytes> keys =
                    table.keysOf(owner.id()).stream()
                            .filter(key ->
                                    !key.isEmpty() || table.holds(owner.id(), key, Access.READ))
                            .toList();
            if (!keys.isEmpty())
                activities.add(
                        new TransactionActivity(
                                owner.id(),
                                TransactionActivity.State.HOLDS_LOCKS,
                                keys.size(),
                                keys.getFirst(),
                                List.of()));
            table.awaitedKey(owner.id())
                    .ifPresent(key ->
                            activities.add(
                                    new TransactionActivity(
                                            owner.id(),
                                            TransactionActivity.State.WAITING,
                                            1,
                                            key,
                                            table.otherHolders(owner.id(), key))));
        }
    }

    private boolean isFull() {
        return table.size() >= MAX_LOCKS || owners.size() >= MAX_OWNERS;
    }

    private void start(Attempt attempt, OpenRequest request) {
        if (isFull()) {
            context.answer(
                    request.request(),
                    new Refusal(
                            ErrorCode.OVERLOADED,
                            owners.size()
                                    + " transactions hold "
                                    + table.size()
                                    + " locks in "
                                    + context.store().shard()
                                    + "; retry later"));
            return;
        }
        LockOwner owner = renewed(attempt);
        answerPending(owner);
        if (mayWaitElsewhere(owner, request.wanted())) {
            context.submit(request.request());
            return;
        }
        owner.open = request;
        advance(owner, request);
        continueGranted();
    }

    /// A request for locks in several shards is repeated in all of them while one makes it wait. So
    /// asking for what it holds already does not show that the owner's reported wait is over.
    private boolean mayWaitElsewhere(LockOwner owner, ArrayDeque<WantedLock> wanted) {
        return !owner.waitsFor.isEmpty()
                && wanted.stream()
                        .allMatch(each -> table.holds(owner.id(), each.key(), each.access()));
    }

    private LockOwner renewed(Attempt attempt) {
        LockOwner owner =
                owners.computeIfAbsent(attempt.transaction(), _ -> new LockOwner(attempt));
        if (attempt.number() > owner.attempt.number()) owner.attempt = attempt;
        owner.leaseEndNanos =
                leaseClock.nanosAt(context.now().monotonicNanos())
                        + TransactionLimits.LOCK_LEASE.toNanos();
        context.requestTicks();
        return owner;
    }

    private void advance(LockOwner owner, OpenRequest open) {
        for (WantedLock next = open.wanted().poll(); next != null; next = open.wanted().poll()) {
            boolean mayPass = next.access() == Access.KEEP && open.policy() != WaitPolicy.WAIT;
            if (mayPass
                    ? table.tryLockPastQueue(owner.id(), next.key(), next.access())
                    : table.tryLock(owner.id(), next.key(), next.access())) continue;
            switch (open.policy()) {
                case WAIT -> {
                    open.wanted().addFirst(next);
                    table.enqueue(owner.id(), next.key(), next.access());
                    return;
                }
                case NOWAIT -> {
                    owner.open = null;
                    context.answer(
                            open.request(), locked(ErrorCode.ROW_LOCKED, owner.id(), next.key()));
                    return;
                }
                case SKIP_LOCKED -> {
                    if (next.key().equals(LockTable.WHOLE_SHARD)) open.wanted().clear();
                }
            }
        }
        owner.open = null;
        owner.waitsFor = List.of();
        context.submit(open.request());
        if (open.isPlainWrite()) remove(owner);
    }

    private void continueGranted() {
        for (TransactionId id = table.pollGranted(); id != null; id = table.pollGranted()) {
            LockOwner owner = owners.get(id);
            if (owner != null && owner.open != null) advance(owner, owner.open);
        }
    }

    private void remove(LockOwner owner) {
        answerPending(owner);
        owners.remove(owner.id());
        table.releaseAll(owner.id());
    }

    /// Plain writes get `CAP-1103`, which clients of every version know and retry.
    private void answerPending(LockOwner owner) {
        OpenRequest open = owner.open;
        if (open == null) return;
        owner.open = null;
        Bytes key = open.wanted().element().key();
        context.answer(
                open.request(),
                open.isPlainWrite()
                        ? locked(ErrorCode.OVERLOADED, owner.id(), key)
                        : context.done(
                                new TransactionResult.LockPending(
                                        key, blockers(owner, key), List.of()),
                                HybridTime.ZERO));
    }

    private List<Attempt> blockers(LockOwner waiter, Bytes key) {
        Set<Attempt> blockers = new LinkedHashSet<>();
        for (TransactionId id : table.otherHolders(waiter.id(), key)) {
            LockOwner holder = Objects.requireNonNull(owners.get(id));
            blockers.add(holder.attempt);
            blockers.addAll(holder.waitsFor);
        }
        return blockers.stream().limit(TransactionLimits.MAX_BLOCKERS).toList();
    }

    private NodeOutcome locked(ErrorCode code, TransactionId id, Bytes key) {
        String what = key.isEmpty() ? "shard " + context.store().shard() : "key " + key;
        String holder =
                table.otherHolders(id, key).stream()
                        .findFirst()
                        .map(first -> " by transaction " + first)
                        .orElse("");
        return new Refusal(
                code, what + " is locked" + holder + "; retry later, or see `capstan txn list`");
    }

    private long inMillis(long millis) {
        return context.now().monotonicNanos() + millis * 1_000_000;
    }

    private static ArrayDeque<WantedLock> wanted(RowsToRead target, LockRequest lock) {
        return target instanceof RowsToRead.Keys(List<Bytes> keys)
                ? wanted(keys, access(lock.mode()))
                : wanted(List.of(LockTable.WHOLE_SHARD), Access.READ);
    }

    private static ArrayDeque<WantedLock> wanted(List<Bytes> keys, Access access) {
        ArrayDeque<WantedLock> wanted = new ArrayDeque<>(keys.size() + 1);
        if (access == Access.WRITE || access == Access.REMOVE)
            wanted.add(new WantedLock(LockTable.WHOLE_SHARD, Access.WRITE_SOME));
        for (Bytes key : keys) wanted.add(new WantedLock(key, access));
        return wanted;
    }

    private static Access access(LockMode mode) {
        return switch (mode) {
            case SHARED -> Access.READ;
            case EXCLUSIVE -> Access.WRITE;
            case KEY_SHARED -> Access.KEEP;
            case KEY_EXCLUSIVE -> Access.REMOVE;
        };
    }

    private static LockMode mode(Access access) {
        return switch (access) {
            case READ -> LockMode.SHARED;
            case WRITE -> LockMode.EXCLUSIVE;
            case KEEP, WRITE_SOME -> LockMode.KEY_SHARED;
            case REMOVE -> LockMode.KEY_EXCLUSIVE;
        };
    }
}
