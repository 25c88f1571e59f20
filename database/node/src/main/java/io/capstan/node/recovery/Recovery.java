package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.NodeId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.node.catalog.RequiredVersion;
import io.capstan.node.identity.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Recovers the folders on one machine. Survivors on other machines take part through their
/// inventories ([#collect]).
///
/// Invariants
/// 1. Before [#apply], no replica or catalog changes, and whatever can be refused is refused.
/// 2. Every folder has the plan durably before any of them changes. A repeated recovery goes on
///    with that plan, whatever else it is given.
public final class Recovery {
    private final SortedMap<NodeId, Inventory> inventories = new TreeMap<>();
    private final List<StoppedFolder> unfinished = new ArrayList<>();
    private final List<FolderRewrite> rewrites = new ArrayList<>();
    private final RecoveryPlan plan;
    private boolean begun;

    /// `others`: the inventories of further survivors, by the names of their files.
    public Recovery(List<? extends StoppedFolder> folders, SortedMap<String, Bytes> others) {
        for (StoppedFolder folder : folders)
            begunPlan(folder).forEach(each -> add(each, folder.name()));
        begun = !inventories.isEmpty();
        others.forEach((file, bytes) -> add(decode(file, bytes), file));
        List<FolderDraft> drafts = new ArrayList<>();
        SortedSet<NodeId> seen = new TreeSet<>();
        for (StoppedFolder folder : folders) {
            Identity identity = identity(folder);
            if (!seen.add(identity.id()))
                throw new RecoveryException(
                        folder.name() + " is a second folder of one node; name only the newer one");
            boolean hasPlan = !begunPlan(folder).isEmpty();
            RecoveryMarker.Stage stage = RecoveryMarker.read(folder.disk()).stage();
            if (hasPlan && stage == RecoveryMarker.Stage.DONE) continue;
            FolderDraft draft = new FolderDraft(folder, identity);
            if (!hasPlan) add(draft.inventory(inventoryTime(folder)), folder.name());
            unfinished.add(folder);
            drafts.add(draft);
        }
        if (!begun && inventories.size() > folders.size())
            folders.forEach(Recovery::requireCollected);
        if (!begun && others.isEmpty()) folders.forEach(Recovery::refuseCollected);
        plan = new RecoveryPlan(inventories.values());
        for (int i = 0; i < drafts.size(); i++)
            rewrites.add(new FolderRewrite(plan, unfinished.get(i), drafts.get(i)));
    }

    /// The folder's inventory. From now on its node does not start, until it is recovered or the
    /// recovery is [cancelled][#cancel].
    public static Bytes collect(StoppedFolder folder) {
        Identity identity = identity(folder);
        for (Inventory planned : begunPlan(folder))
            if (planned.node().equals(identity.id())) return planned.encode();
        Bytes inventory =
                new FolderDraft(folder, identity).inventory(inventoryTime(folder)).encode();
        new RecoveryMarker(RecoveryMarker.Stage.COLLECTED, List.of(inventory)).write(folder);
        return inventory;
    }

    /// A collected folder keeps the time in its file, so that all machines make the same plan.
    private static HybridTime inventoryTime(StoppedFolder folder) {
        RecoveryMarker marker = RecoveryMarker.read(folder.disk());
        if (marker.stage() != RecoveryMarker.Stage.COLLECTED) return folder.now();
        return marker.inventories().stream()
                .map(own -> Inventory.decode(own).time())
                .findFirst()
                .orElse(HybridTime.ZERO);
    }

    public static void cancel(StoppedFolder folder) {
        if (!begunPlan(folder).isEmpty())
            throw new RecoveryException(
                    "the recovery of "
                            + folder.name()
                            + " has begun, and cannot be cancelled; repeat the command without --cancel");
        RecoveryMarker.NONE.write(folder);
    }

    public PlanSummary summary() {
        return PlanSummary.of(plan);
    }

    /// Whether the plan was confirmed before, and is in a folder already.
    public boolean hasBegun() {
        return begun;
    }

    public void apply() {
        List<Bytes> encoded = plan.survivors.stream().map(Inventory::encode).toList();
        unfinished.forEach(new RecoveryMarker(RecoveryMarker.Stage.APPLYING, encoded)::write);
        rewrites.forEach(FolderRewrite::write);
        unfinished.forEach(new RecoveryMarker(RecoveryMarker.Stage.DONE, encoded)::write);
    }

    /// Otherwise the other machines would plan without this survivor, and remove it.
    private static void requireCollected(StoppedFolder folder) {
        if (RecoveryMarker.read(folder.disk()).stage() != RecoveryMarker.Stage.COLLECTED)
            throw new RecoveryException(
                    "the other survivors need the file of this one; first run: capstan recover --data "
                            + folder.name()
                            + " --collect FILE");
    }

    /// Other machines may plan with its file. A plan without theirs would make a second cluster.
    private static void refuseCollected(StoppedFolder folder) {
        if (RecoveryMarker.read(folder.disk()).stage() == RecoveryMarker.Stage.COLLECTED)
            throw new RecoveryException(
                    folder.name()
                            + " was collected for other survivors; add their files with --survivor. To recover without them, first run: capstan recover --data "
                            + folder.name()
                            + " --cancel");
    }

    private void add(Inventory inventory, String source) {
        Inventory known = inventories.put(inventory.node(), inventory);
        if (known == null ? begun : !known.equals(inventory))
            throw new RecoveryException(
                    begun
                            ? source
                                    + " does not belong to the recovery that has begun; leave it out"
                            : source
                                    + " and another file show one node in different states; collect its file again");
    }

    /// Empty if there is none, or the node has run since.
    private static List<Inventory> begunPlan(StoppedFolder folder) {
        Identity identity = identity(folder);
        RecoveryMarker marker = RecoveryMarker.read(folder.disk());
        if (marker.stage() == RecoveryMarker.Stage.COLLECTED) return List.of();
        List<Inventory> planned = marker.inventories().stream().map(Inventory::decode).toList();
        boolean current =
                planned.stream()
                        .anyMatch(each ->
                                each.node().equals(identity.id())
                                        && each.incarnation() == identity.incarnation());
        return current ? planned : List.of();
    }

    private static Identity identity(StoppedFolder folder) {
        Optional<String> refusal =
                RequiredVersion.refusal(folder.disk(), SupportedVersions.OF_THIS_PROGRAM);
        if (refusal.isPresent()) throw new RecoveryException(refusal.get());
        return Identity.readFrom(folder.disk())
                .orElseThrow(() ->
                        new RecoveryException(
                                folder.name()
                                        + " belongs to no cluster; name the data folder of a survivor"));
    }

    private static Inventory decode(String file, Bytes bytes) {
        try {
            return Inventory.decode(bytes);
        } catch (MalformedDataException e) {
            throw new RecoveryException(
                    file
                            + " is not a complete file of capstan recover --collect: "
                            + e.getMessage());
        }
    }
}
