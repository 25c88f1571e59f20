package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.protocol.RowView;
import io.capstan.kernel.protocol.RowVisitor;
import io.capstan.kernel.protocol.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The applied state of one replica. Commands are applied in memory and are visible at once. Once
/// per turn the host collects the changes of all shards in one batch ([#drainTo]), writes it, and
/// confirms that ([#written]).
///
/// Invariants
/// 1. Positions rise by one. Data, dedup records, descriptor and applied position change in the
///    same batch.
/// 2. The effect of [#apply] depends only on the log and the state, so it is the same on every
///    replica.
/// 3. Nothing is applied between [#drainTo] and [#written], so the store always holds a state that
///    really existed.
public final class ShardStore {
    private final KvStore store;
    private final ShardId shard;
    private final GenerationPointer pointer;
    private final RowCache cache;
    private final DedupRecords dedup = new DedupRecords();
    private final SplitsAndMerges splitsAndMerges;
    private final ProgramStateMachine programs = new ProgramStateMachine(this, dedup);
    private StateMachine machine;
    private ShardRows rows;
    private TransactionStateMachine transactions;
    private ShardDescriptor descriptor;
    private boolean descriptorChanged;
    private AppliedState applied;
    private AppliedState inStore;
    private boolean draining;

    private ShardStore(
            KvStore store,
            ShardId shard,
            GenerationPointer pointer,
            ShardDescriptor descriptor,
            AppliedState applied,
            RowCache cache) {
        this.store = store;
        this.shard = shard;
        this.pointer = pointer;
        this.cache = cache;
        this.descriptor = descriptor;
        this.applied = applied;
        this.inStore = applied;
        openRows();
        splitsAndMerges = new SplitsAndMerges(this, store, dedup);
    }

    /// Nothing that was cached or learned within other bounds is kept.
    private void openRows() {
        StateLayout layout = StateLayout.of(store.latest(), shard, pointer.generation());
        machine = new KvStateMachine(descriptor.partitioning(), descriptor.range());
        rows = new ShardRows(store, layout, descriptor, cache);
        rows.advanceTo(applied.stamp());
        rows.writtenUntil(applied.stamp());
        rows.changes().openedAt(applied.stamp());
        transactions = new TransactionStateMachine(rows, descriptor.partitioning());
    }

    /// Opens this replica's state in the store; empty if there is none, or if it belongs to another
    /// replica.
    public static Optional<ShardStore> open(
            KvStore store, ShardId shard, ReplicaId replica, RowCache cache) {
        Optional<GenerationPointer> pointer = StateGenerations.pointer(store.latest(), shard);
        if (pointer.isEmpty() || !pointer.get().replica().equals(replica)) return Optional.empty();
        return Optional.of(load(store, shard, pointer.get(), cache));
    }

    /// Creates the empty state of a new replica in a new generation, and marks the state of any
    /// earlier replica of the shard for deletion. Durable with the next batch.
    ///
    /// `creationEpoch`: an epoch of the shard in which this replica was a member.
    public static ShardStore create(
            KvStore store,
            ReplicaId replica,
            ShardDescriptor descriptor,
            long creationEpoch,
            RowCache cache) {
        ShardId shard = descriptor.shard();
        long generation = StateGenerations.nextNumber(store.latest(), shard);
        GenerationPointer pointer = new GenerationPointer(generation, replica, 0, creationEpoch);
        ShardStore made =
                new ShardStore(store, shard, pointer, descriptor, AppliedState.NOTHING, cache);
        made.inStore = new AppliedState(-1, 0, HybridTime.ZERO, 0);
        made.descriptorChanged = true;
        return made;
    }

    private static ShardStore load(
            KvStore store, ShardId shard, GenerationPointer pointer, RowCache cache) {
        KvStore.View view = store.latest();
        long generation = pointer.generation();
        Bytes stored =
                view.get(StoreKeys.section(shard, generation, StoreKeys.DESCRIPTOR)).orElseThrow();
        AppliedState applied =
                AppliedState.decode(
                        view.get(StoreKeys.section(shard, generation, StoreKeys.APPLIED))
                                .orElseThrow());
        ShardDescriptor descriptor = StoredDescriptor.decode(stored);
        ShardStore loaded = new ShardStore(store, shard, pointer, descriptor, applied, cache);
        loaded.transactions.load(applied.stamp());
        loaded.splitsAndMerges.load();
        Bytes section = StoreKeys.section(shard, generation, StoreKeys.DEDUP);
        try (KvStore.Cursor cursor = view.scan(section, section.prefixEnd())) {
            while (cursor.next())
                loaded.dedup.load(
                        new ClientId(cursor.key().longAt(StoreKeys.PREFIX)), cursor.value());
        }

        return loaded;
    }

    /// Switches to the rows of a leaderless table, with this rule for concurrent versions.
    public void useConflictRule(ConflictRule rule) {
        rows.useConflictRule(rule);
    }

    /// Whether the shard belongs to a leaderless table.
    public boolean mergesConcurrentWrites() {
        return rows.mergesConcurrentWrites();
    }

    // ---- what is known ----------------------------------------------------------------------

    public ShardId shard() {
        return shard;
    }

    public ReplicaId replica() {
        return pointer.replica();
    }

    public ShardDescriptor descriptor() {
        return descriptor;
    }

    /// An epoch in which this replica was a member of the shard, even if the replica itself knows
    /// nothing else yet. A shard map with no later epoch cannot show that the replica was removed.
    public long creationEpoch() {
        return pointer.creationEpoch();
    }

    /// Whether the replica has no state yet and waits for its first snapshot.
    public boolean isUninitialized() {
        return descriptor.epoch() == 0;
    }

    /// Whether this replica is a spare: it holds no rows, but stores writes for others.
    public boolean isSpare() {
        return descriptor.configuration().isSpare(replica());
    }

    AppliedState applied() {
        return applied;
    }

    /// The index of the last entry applied, 0 for none.
    public long appliedIndex() {
        return applied.index();
    }

    public long appliedTerm() {
        return applied.term();
    }

    /// The stamp of the last entry applied.
    public HybridTime appliedStamp() {
        return applied.stamp();
    }

    /// The applied index in the store, which is durable only after a flush; -1 if the store does
    /// not know the replica yet.
    public long writtenIndex() {
        return inStore.index();
    }

    /// The index of the snapshot from which this state was installed; 0 for none.
    public long installedIndex() {
        return pointer.installedIndex();
    }

    /// A digest of everything applied since the beginning: equal on replicas at the same index.
    public long history() {
        return applied.history();
    }

    // ---- applying ---------------------------------------------------------------------------

    /// Applies a command, or determines why it must not be applied. The outcome answers the
    /// request.
    public NodeOutcome apply(long index, long term, HybridTime stamp, Command command) {
        return apply(index, term, stamp, command, ShardPrograms.BUILT_IN);
    }

    /// The same for a node that knows these programs.
    public NodeOutcome apply(
            long index, long term, HybridTime stamp, Command command, ShardPrograms known) {
        RunningDigest history = next(index);
        Invariant.check(!mustWriteBefore(command), "%s applies an entry beside staged rows", shard);
        if (command instanceof Command.Merge merge) return merge(index, term, stamp, merge);
        rows.advanceTo(stamp);
        NodeOutcome outcome =
                answerWithoutApplying(index, stamp, command)
                        .or(this::refusalOfAll)
                        .or(() -> KeyRangeCheck.refusal(descriptor, command))
                        .orElseGet(() ->
                                command instanceof Command.Program program
                                        ? programs.apply(index, stamp, program, known, history)
                                        : execute(index, stamp, command, history));
        programs.longEntry().forget();
        advance(index, term, stamp, history.add(digestOf(outcome)));
        return outcome;
    }

    private Optional<NodeOutcome> answerWithoutApplying(
            long index, HybridTime stamp, Command command) {
        if (command instanceof TransactionCommand step)
            return transactions
                    .refusal(step, stamp)
                    .or(() ->
                            step.batch()
                                    .flatMap(batch ->
                                            dedup.answerWithoutApplying(batch.tag(), stamp)));
        // A shard answers a retry only for its own keys: the session needs a position for each.
        return dedup.answerWithoutApplying(command.tag(), stamp)
                .map(known ->
                        known instanceof Outcome.Done
                                ? KeyRangeCheck.refusal(descriptor, command)
                                        .orElseGet(() ->
                                                withPresentRow(
                                                        programs.withOutput(command, known),
                                                        index,
                                                        stamp))
                                : known);
    }

    /// The answer to a retry whose condition had failed shows the row as it now stands.
    private NodeOutcome withPresentRow(NodeOutcome known, long index, HybridTime stamp) {
        if (!(known instanceof Outcome.Done done)
                || !(done.result() instanceof Result.ConditionFailed failed)) return known;
        Optional<NodeOutcome> moved = refusal(List.of(failed.key()));
        if (moved.isPresent()) return moved.get();
        List<Row> present = newest().get(failed.key()).stream().toList();
        return done(new Result.ConditionFailed(failed.key(), present), index, stamp);
    }

    private NodeOutcome merge(long index, long term, HybridTime stamp, Command.Merge merge) {
        rows.merge(merge);
        advance(index, term, stamp, next(index));
        return done(Result.WRITTEN, index, stamp);
    }

    NodeOutcome done(Result result, long index, HybridTime stamp) {
        return new Outcome.Done(result, shard, ReadPosition.atIndex(index, stamp), stamp);
    }

    /// Advances the applied position past an entry without a command.
    public void skip(long index, long term, HybridTime stamp) {
        advance(index, term, stamp, next(index));
    }

    /// Advances the applied position past a configuration entry. Its descriptor becomes part of the
    /// state.
    public void applyConfiguration(long index, long term, HybridTime stamp, ShardDescriptor next) {
        Invariant.check(next.range().equals(descriptor.range()), "%s adopts %s", descriptor, next);
        adopt(index, term, stamp, next);
    }

    void adopt(long index, long term, HybridTime stamp, ShardDescriptor next) {
        Invariant.check(next.shard().equals(shard), "%s adopts %s", shard, next);
        RunningDigest history = next(index);
        descriptor = next;
        descriptorChanged = true;
        advance(index, term, stamp, history.add(next.epoch()));
    }

    private RunningDigest next(long index) {
        Invariant.check(
                !splitsAndMerges.awaitsWrite(),
                "%s applies an entry right after new bounds",
                shard);
        Invariant.check(!draining, "%s applies an entry while its batch is being written", shard);
        Invariant.check(
                index == applied.index() + 1, "entry %s applied after %s", index, applied.index());
        return new RunningDigest(applied.history()).add(index);
    }

    private void advance(long index, long term, HybridTime stamp, RunningDigest history) {
        applied = new AppliedState(index, term, stamp, history.value());
        rows.advanceTo(stamp);
    }

    private static long digestOf(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> done.result() instanceof Result.Written ? 1 : 2;
            case Refusal refused -> refused.code().number();
            case Outcome.Redirected redirected -> redirected.epoch();
            case Outcome.Unknown unknown -> -1;
        };
    }

    private NodeOutcome execute(
            long index, HybridTime stamp, Command command, RunningDigest history) {
        if (command instanceof TransactionCommand step) {
            Result result = transactions.apply(step, stamp, history);
            step.batch().ifPresent(batch -> remember(batch, result, index, stamp));
            return done(result, index, stamp);
        }
        // A blocked command leaves no dedup record, because it is proposed again.
        Optional<Attempt> blocker = transactions.blockerOf(command);
        if (blocker.isPresent())
            return done(new TransactionResult.Blocked(blocker.get()), index, stamp);
        NodeOutcome outcome =
                done(
                        machine.apply(stamp, command, newest(), rows.writes(stamp, history)),
                        index,
                        stamp);
        dedup.record(command.tag(), outcome);
        return outcome;
    }

    /// A shard that only prepares must refuse the client's abandoned writes from now on, too.
    private void remember(
            TransactionCommand.Batch batch, Result result, long index, HybridTime stamp) {
        if (result instanceof TransactionResult.Committed committed
                && committed.time().equals(stamp))
            dedup.record(batch.tag(), done(batch.result(), index, stamp));
        else dedup.forgetAbandoned(batch.tag());
    }

    // ---- splits and merges ------------------------------------------------------------------

    public SplitsAndMerges splitsAndMerges() {
        return splitsAndMerges;
    }

    /// Whether the store has another state of the shard by now.
    boolean isReplaced() {
        return !StateGenerations.pointer(store.latest(), shard).equals(Optional.of(pointer));
    }

    Optional<FrozenState> storedState(int maxBytes) {
        StateLayout layout = StateLayout.of(store.latest(), shard, pointer.generation());
        KeyRange range = rows.versionSpan().range();
        return FrozenState.read(store.latest(), layout, range, inStore.stamp(), maxBytes);
    }

    /// About how many bytes the shard's rows take in the store, old versions included.
    public long estimatedBytes() {
        return estimatedBytes(KeyRange.ALL);
    }

    /// The same for those of its rows that have these routing keys.
    public long estimatedBytes(KeyRange routingKeys) {
        return rows.estimatedBytes(routingKeys);
    }

    /// The routing key of a row that about halves [#estimatedBytes()], never the first row's. Empty
    /// if there are fewer than two rows, and in leaderless tables. A large shard answers later.
    public void findMiddleKey(StoreJob.Runner readers, Consumer<Optional<Bytes>> found) {
        if (splitsAndMerges.awaitsWrite()) found.accept(Optional.empty());
        else MiddleKeySearch.find(store, rows.versionSpan(), readers, found);
    }

    // ---- reading ----------------------------------------------------------------------------

    /// The rows themselves, for synchronisation between replicas and for garbage collection.
    public ShardRows rows() {
        return rows;
    }

    /// The live rows of a memory table; 0 for any other.
    int rowsOnHeap() {
        return store instanceof HeapStore heap ? heap.liveRows() : 0;
    }

    /// A memory table gives up its old versions on demand, so they do not count.
    long usedBytes(KeyRange keys) {
        long all = estimatedBytes(keys);
        return store instanceof HeapStore heap ? Math.min(all, heap.liveBytes()) : all;
    }

    public ProgramStateMachine programs() {
        return programs;
    }

    public TransactionStateMachine transactions() {
        return transactions;
    }

    /// Why the shard answers nothing at present; empty if it does answer.
    public Optional<NodeOutcome> refusalOfAll() {
        if (splitsAndMerges.frozenEpoch() != 0) return KeyRangeCheck.frozen(descriptor);
        if (!splitsAndMerges.awaitsWrite()) return Optional.empty();
        return Optional.of(
                new Refusal(
                        ErrorCode.DISK_STALLED, "the store of " + shard + " is behind; try again"));
    }

    /// Why the shard cannot read these rows at present. Ask again after every wait.
    public Optional<NodeOutcome> refusal(RowsToRead target) {
        return refusalOfAll().or(() -> KeyRangeCheck.refusal(descriptor, target));
    }

    private Optional<NodeOutcome> refusal(List<Bytes> keys) {
        return refusalOfAll().or(() -> KeyRangeCheck.refusal(descriptor, keys));
    }

    /// The rows as of a time, under the conditions of [#readAt]. Nothing may be
    /// [pending][#hasPending].
    public TransactionReader readerAt(HybridTime asOf) {
        Invariant.check(!hasPending(), "%s is read within a batch", shard);
        return rows.readerAt(asOf);
    }

    /// The newest rows, including everything applied so far.
    private RowView newest() {
        return rows.newest(applied.stamp());
    }

    /// Answers a query from the newest state, or a digest query as of its time (see [#readAt]).
    /// Scans and digests cover the present bounds, which the caller compares with those it expects.
    public NodeOutcome read(Query query) {
        if (query instanceof Query.Digest digest) return readAt(digest, digest.at());
        return answer(query, rows.newestForQuery(applied.stamp()));
    }

    /// Like [#read], with the same pages on all replicas at this index. They keep different deleted
    /// rows, so these do not count, however many the scan passes.
    public NodeOutcome readAlike(Query.Scan scan) {
        RowView all = newest();
        return answer(
                scan,
                new RowView() {
                    @Override
                    public Optional<Row> get(Bytes key) {
                        return all.get(key);
                    }

                    @Override
                    public void scan(Bytes after, RowVisitor visitor) {
                        // Not the visitor itself, which would hear of deleted rows too.
                        all.scan(after, row -> visitor.row(row));
                    }
                });
    }

    /// Answers a query as of a time, from the newest versions that are not later. The host makes
    /// sure that nothing at or before that time is still to be applied, and that the versions of
    /// that time still exist.
    public NodeOutcome readAt(Query query, HybridTime asOf) {
        return answer(query, rows.at(asOf));
    }

    private NodeOutcome answer(Query query, RowView view) {
        Optional<NodeOutcome> refused =
                query instanceof Query.Get get ? refusal(get.keys()) : refusalOfAll();
        if (refused.isPresent()) return refused.get();
        Result result = machine.read(query, view);
        HybridTime newest = HybridTime.ZERO;
        if (result instanceof Result.Rows found)
            for (Row row : found.rows()) newest = HybridTime.max(newest, row.version());
        return new Outcome.Done(
                result, shard, ReadPosition.atIndex(applied.index(), applied.stamp()), newest);
    }

    /// A digest of the newest rows, the descriptor and the dedup records. It is equal on replicas
    /// at the same index, whatever old versions they keep. This reads all rows.
    public long digest() {
        WireWriter encoded = new WireWriter();
        ShardDescriptorCodec.INSTANCE.write(descriptor, encoded);
        RunningDigest digest = new RunningDigest(applied.index()).add(encoded.bytes());
        dedup.addTo(digest);
        newest().scan(
                        Bytes.EMPTY,
                        row -> {
                            digest.add(row.key()).add(row.value()).add(row.version().value());
                            if (row.hasOwnExpiry()) digest.add(row.expiry().value());
                            return true;
                        });
        return digest.value();
    }

    // ---- batches ----------------------------------------------------------------------------

    /// Whether something has been applied that is in no batch yet.
    public boolean hasPending() {
        return applied.index() != inStore.index();
    }

    /// What the entries since the last batch have written, and what their programs have cost.
    public long pendingBytes() {
        return rows.pendingBytes() + programs.pendingCostBytes;
    }

    /// Whether the next entry has to wait until the batch is written, because of a [staged
    /// part][StagedParts] or a cleared range. `next` is its command, if it has one.
    public boolean mustWriteBefore(@Nullable Command next) {
        if (next instanceof TransactionCommand.Commit commit
                && commit.clearsUntil().isPresent()
                && hasPending()) return true;
        StagedParts staged = transactions.staged();
        return staged.awaitsWrite() || (next != null && hasPending() && staged.isCommittedBy(next));
    }

    /// Adds all changes since the last batch. The host then writes the batch, with as many attempts
    /// as necessary, and calls [#written]. `version` decides which formats it may contain.
    public void drainTo(KvBatch batch, ClusterVersion version) {
        drainOwnTo(batch, version);
        drainSharedTo(batch);
    }

    /// The first half of [#drainTo], which needs no changes of other shards in the batch.
    public void drainOwnTo(KvBatch batch, ClusterVersion version) {
        Invariant.check(!draining, "the changes of %s were collected twice", shard);
        draining = true;
        long generation = pointer.generation();
        if (inStore.index() < 0) StateGenerations.switchTo(store.latest(), shard, pointer, batch);
        rows.addTo(batch, version);
        transactions.drainTo(batch, version);
        dedup.drainChanges((client, row) -> putOrDelete(batch, client, row));
        if (descriptorChanged) {
            WireWriter encoded = new WireWriter();
            ShardDescriptorCodec.INSTANCE.write(descriptor, encoded);
            batch.put(StoreKeys.section(shard, generation, StoreKeys.DESCRIPTOR), encoded.bytes());
        }
        batch.put(StoreKeys.section(shard, generation, StoreKeys.APPLIED), applied.encode());
    }

    /// The second half, which reads [SectionClaims]. The batch must have all unwritten changes.
    public void drainSharedTo(KvBatch batch) {
        splitsAndMerges.addTo(batch);
        if (!splitsAndMerges.awaitsWrite()) rows.releaseExpiredOutcomes(applied.stamp(), batch);
    }

    private void putOrDelete(KvBatch batch, ClientId client, Optional<Bytes> row) {
        Bytes key = StoreKeys.dedup(shard, pointer.generation(), client);
        row.ifPresentOrElse(record -> batch.put(key, record), () -> batch.delete(key));
    }

    /// Confirms that the batch has been written to the store.
    public void written() {
        Invariant.check(draining, "the changes of %s were not collected", shard);
        draining = false;
        rows.written();
        programs.pendingCostBytes = 0;
        rows.writtenUntil(applied.stamp());
        transactions.written();
        descriptorChanged = false;
        inStore = applied;
        if (!splitsAndMerges.written()) return;
        openRows();
        transactions.load(applied.stamp());
    }
}
