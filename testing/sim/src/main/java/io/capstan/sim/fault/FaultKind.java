package io.capstan.sim.fault;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;

/// Everything that can go wrong in the simulated world, and the changes that a cluster undergoes
/// meanwhile. Each kind's comment says how it reads the targets and the parameter of a [Fault].
///
/// A fault *takes effect* when it made a difference: a frame that would have arrived was lost, a
/// pending sync was delayed, a node crashed with work in progress. Only such faults are counted.
///
/// Seeds draw from the kinds by their order, so the order of the constants must not change.
public enum FaultKind {
    /// Frames from and to the targets are lost with a chance of `parameter` in a thousand.
    DROP(Group.NETWORK),
    /// Frames from and to the targets arrive twice with a chance of `parameter` in a thousand.
    DUPLICATE(Group.NETWORK),
    /// Frames from and to the targets take up to `parameter` milliseconds longer, so that they
    /// overtake one another.
    REORDER(Group.NETWORK),
    /// Frames from and to the targets take `parameter` milliseconds longer.
    DELAY(Group.NETWORK),
    /// Frames from and to the targets are held back until the end of the fault, then all arrive.
    CLOG(Group.NETWORK),
    /// Frames from the targets get a flipped bit with a chance of `parameter` in a thousand.
    CORRUPT(Group.NETWORK),
    /// The targets and the other nodes cannot reach each other.
    PARTITION(Group.NETWORK),
    /// Frames from the targets to the other nodes are lost; the opposite direction works.
    ONE_WAY(Group.NETWORK),
    /// The targets and the other nodes cannot reach each other, except through the node in place
    /// `parameter`, which is connected to all.
    BRIDGE(Group.NETWORK),
    /// The targets form a ring in which each one reaches only its two neighbours.
    RING(Group.NETWORK),
    /// Frames from and to the targets arrive a second time, `parameter` milliseconds later.
    REPEAT(Group.NETWORK),
    /// Frames from the targets to clients are lost; requests still reach the targets.
    MUTE(Group.NETWORK),

    /// The target's process stops and later continues as if nothing had happened. It stops at its
    /// `parameter`-th call into a port from now on, or between two turns if that is 0.
    PAUSE(Group.PROCESS),
    /// The target's process dies at the point that `parameter` names (see [#PAUSE]), loses what was
    /// not synced, and restarts after the duration.
    CRASH(Group.PROCESS),
    /// All nodes crash at the same moment and restart after the duration.
    POWER_LOSS(Group.PROCESS),
    /// The target crashes, its disk is lost, and a new node takes its place.
    WIPE(Group.PROCESS),

    /// The target crashes while writes are in progress: each sector is old, new or torn.
    TORN_WRITE(Group.DISK),
    /// Bytes that the target had synced change on its disk, and it restarts so that it reads them.
    ROT(Group.DISK),
    /// Syncs of the target take about `parameter` milliseconds longer, and its reader threads
    /// stall.
    SLOW_DISK(Group.DISK),
    /// No sync of the target completes before the end of the fault.
    STALLED_DISK(Group.DISK),
    /// The target's disk is full.
    FULL_DISK(Group.DISK),
    /// The target's next sync fails.
    FAILED_SYNC(Group.DISK),
    /// The target's key-value store refuses writes.
    STALLED_STORE(Group.DISK),

    /// The target's wall clock is off by `parameter` milliseconds until the end of the fault.
    CLOCK_SKEW(Group.CLOCK),
    /// The target's monotonic clock runs `parameter` parts per million too fast until the end.
    CLOCK_DRIFT(Group.CLOCK),
    /// The target's wall clock jumps by `parameter` milliseconds.
    CLOCK_JUMP(Group.CLOCK),

    /// The leader of a shard is cut off from the other nodes, at times together with learners. It
    /// may also be paused for a part of that time, sometimes until another leader is elected.
    ISOLATE_LEADER(Group.AIMED, "depose"),
    /// Acknowledgements to the leader of a shard are delayed for longer than the followers' promise
    /// to it lasts. Meanwhile the leader is cut off and paused, and resumes with stale
    /// acknowledgements in its inbox.
    STALE_ACKS(Group.AIMED, "echo"),
    /// The leader of a shard is cut off. When another voter starts an election, a third one crashes
    /// before its vote can be synced; then the candidate is cut off instead of the old leader.
    CRASH_BEFORE_VOTE_SYNC(Group.AIMED, "amnesia"),
    /// The leader of a shard is cut off; once a second leader is elected, that one is cut off
    /// instead; the first one leads again and is cut off soon after.
    OLD_LEADER_RETURNS(Group.AIMED, "relapse"),
    /// One voter of a shard cannot reach the leader. Then nobody can, and another voter restarts.
    ISOLATE_VOTER(Group.AIMED, "besiege"),
    /// Leadership of a shard is transferred, and the old leader is cut off when the target starts
    /// its election or shortly before.
    PARTITION_DURING_TRANSFER(Group.AIMED, "usurp"),
    /// Every new leader of a shard is cut off, paused or crashed soon after its election, at times
    /// together with another node.
    HIT_NEW_LEADERS(Group.AIMED, "hunt"),
    /// The first node that reaches a certain coverage mark is cut off, paused or crashed there. The
    /// first one that is in the middle of receiving a snapshot crashes.
    HIT_AT_MARK(Group.AIMED, "ambush"),

    /// The leader of a shard and its learners are cut off from the other voters. If there are no
    /// learners, two are added first.
    ISOLATE_LEADER_AND_LEARNERS(Group.AIMED, "strand"),
    /// A replica of a shard moves. When the first replica enters the joint configuration, a
    /// majority of the new voters is cut off from a majority of the old ones. Without a leader, it
    /// may happen instead that one staying replica reaches only the leaving one.
    PARTITION_JOINT_CONFIG(Group.AIMED, "split"),
    /// The disk of a shard's leader stalls while only half of the other voters receive its entries.
    /// Then the leader crashes, and that half is cut off.
    LOSE_UNSYNCED_LOG(Group.AIMED, "forget"),
    /// Leadership of a shard is transferred to a voter that is paused until its leader has given
    /// the transfer up.
    SLOW_TRANSFER_TARGET(Group.AIMED, "tarry"),
    /// A voter of a shard is cut off until it needs a snapshot, and receives that snapshot twice:
    /// the second time when only it and the leader hold the entries written since. Then the leader
    /// is cut off.
    STALE_SNAPSHOT(Group.AIMED, "throwback"),
    /// A node with replicas of a leaderless shard is cut off from the other nodes until each side
    /// considers the other dead. Clients reach both sides.
    LONG_ISOLATION(Group.AIMED, "exile"),
    /// A node with replicas of a leaderless shard crashes and restarts at once, several times.
    /// Frames sent to it before a crash arrive after the restart.
    RESTART_LOOP(Group.AIMED, "daze"),

    /// A replica of a shard (chosen by `parameter`) moves to the target, or learners are added or
    /// removed.
    MEMBERSHIP(Group.CHANGE),
    /// Leadership of a shard (chosen by `parameter`) is transferred to the target.
    TRANSFER(Group.CHANGE),
    /// A table is created.
    CREATE_TABLE(Group.CHANGE),

    /// The machine of a shard's leader is suspended: like a pause, but its monotonic clock stops.
    SUSPEND(Group.PROCESS),
    /// The target crashes, its data folder is copied, and it restarts. After the duration it
    /// crashes again and restarts from the copy.
    RESTORE(Group.DISK),

    /// The liars tell some replicas another history than the rest, and vote for both.
    EQUIVOCATE(Group.BYZANTINE),
    /// The liars' replicas give false answers, or true ones that the client cannot verify.
    FALSE_ANSWER(Group.BYZANTINE),
    /// The liars give their own clients false keys, outcomes and refusals.
    FORGE_ANSWER(Group.BYZANTINE),
    /// The liars send old messages and answers again.
    REPLAY(Group.BYZANTINE),
    /// The liars invent commands, times and votes, and speak in the name of other replicas.
    FORGE_MESSAGE(Group.BYZANTINE),
    /// The liars spoil the snapshots and batches that other replicas fetch.
    CORRUPT_SNAPSHOT(Group.BYZANTINE),
    /// The liars' replicas send nothing, to some nodes or to all, while their nodes seem alive.
    SILENCE(Group.BYZANTINE),
    /// The liars hold their proposals back, for just less than it takes to replace a primary.
    SLOW_PRIMARY(Group.BYZANTINE),
    /// One replica more than the table tolerates gives the same false answers. This negative
    /// control must end in a violation, so it occurs only if no other fault is asked for.
    COLLUDE(Group.BYZANTINE),
    /// Frames from the first target to the second are lost; if `parameter` is 0, also those back.
    CUT_LINK(Group.NETWORK),
    /// One connection from the first target to the second loses all frames until its sender
    /// replaces it. `parameter`: 0 for that of the heartbeats, 1 for that of data.
    SILENT_CONNECTION(Group.NETWORK),
    /// Between the two targets, a frame of more than `parameter` bytes is lost, and so is all that
    /// follows on its connection.
    LARGE_PACKETS(Group.NETWORK),
    /// Some keys of the target's store, chosen by `parameter`, become unreadable. A read finds that
    /// out, or else the scrub at the end of the duration. If `parameter` is odd, two replicas of
    /// one shard are damaged at once.
    STORE_ROT(Group.DISK),
    /// The target crashes, its log loses a part that was durable, and it restarts after the
    /// duration.
    SHORT_LOG(Group.DISK);

    /// What a kind affects.
    public enum Group {
        NETWORK,
        PROCESS,
        DISK,
        CLOCK,
        /// Faults of network and process that look for a role, such as the leader, instead of a
        /// place. They have no targets; their details are drawn from `parameter`.
        AIMED,
        /// Not faults, but changes of the cluster that should coincide with faults.
        CHANGE,

        /// Replicas that lie. Only protocols that claim to tolerate them get these.
        BYZANTINE
    }

    private final Group group;
    private final Optional<String> formerWord;

    FaultKind(Group group) {
        this.group = group;
        formerWord = Optional.empty();
    }

    /// `formerWord`: what this kind was called before. Commands, mutants and schedules that use it
    /// keep working.
    FaultKind(Group group, String formerWord) {
        this.group = group;
        this.formerWord = Optional.of(formerWord);
    }

    public Group group() {
        return group;
    }

    /// As on the command line: `one-way`.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The name of the random stream that faults of this kind draw from. It never changes, not even
    /// with [#word], so that a seed keeps giving the same run.
    public String randomStream() {
        return formerWord.orElseGet(this::word);
    }

    /// The kind of this word, or of a former one.
    public static Optional<FaultKind> ofWord(String word) {
        return Arrays.stream(values()).filter(kind -> kind.isCalled(word)).findFirst();
    }

    private boolean isCalled(String word) {
        return word().equals(word) || formerWord.filter(word::equals).isPresent();
    }

    /// All kinds of the group with this name (`network`), or the one kind of this word.
    public static List<FaultKind> ofWordOrGroup(String word) {
        return Arrays.stream(values())
                .filter(kind ->
                        kind.isCalled(word)
                                || kind.group.name().toLowerCase(Locale.ROOT).equals(word))
                .toList();
    }

    /// Reads kinds and groups separated by commas; `all`; or `none`, which leaves only the changes
    /// of the cluster. Throws [IllegalArgumentException] if a word is unknown.
    public static List<FaultKind> parse(String faults) {
        if (faults.equals("all")) return List.of(values());
        if (faults.equals("none")) return ofWordOrGroup("change");
        TreeSet<FaultKind> kinds = new TreeSet<>();
        for (String word : faults.split(",", -1)) {
            List<FaultKind> named = ofWordOrGroup(word.strip());
            if (named.isEmpty())
                throw new IllegalArgumentException(
                        "unknown fault '" + word + "'; '--faults help' lists all");
            kinds.addAll(named);
        }
        return List.copyOf(kinds);
    }
}
