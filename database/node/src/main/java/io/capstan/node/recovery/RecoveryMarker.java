package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.wire.BytesCodec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.DualSlotFile;
import java.util.List;
import java.util.Optional;

/// The file `recovery`: how far a recovery has come in this folder, and the inventories of its
/// plan, or its own once it is collected.
///
/// The node does not start between [Stage#COLLECTED] and [Stage#DONE]. It would meet a catalog that
/// gives its rows to replicas which it does not have yet, and delete them.
public record RecoveryMarker(Stage stage, List<Bytes> inventories) {
    private static final String FILE = "recovery";

    /// The most bytes of inventories; [DualSlotFile] reads no larger file.
    private static final int MAX_BYTES = 60 << 20;

    static final RecoveryMarker NONE = new RecoveryMarker(Stage.NONE, List.of());

    /// The file has the name of a stage.
    public enum Stage {
        NONE,
        /// Other machines may make a plan with this folder's inventory.
        COLLECTED,
        APPLYING,
        DONE
    }

    /// Why the node of this folder must not start; empty if it may.
    public static Optional<String> startRefusal(Disk disk, String folder) {
        String command = "capstan recover --data " + folder;
        return switch (read(disk).stage) {
            case NONE, DONE -> Optional.empty();
            case COLLECTED ->
                    Optional.of(
                            "the data folder waits for a recovery; run "
                                    + command
                                    + " with --survivor and the other survivors' files. If no survivor was recovered, you can give up: "
                                    + command
                                    + " --cancel");
            case APPLYING ->
                    Optional.of(
                            "the recovery of the data folder was interrupted; finish it: "
                                    + command);
        };
    }

    static RecoveryMarker read(Disk disk) {
        return new DualSlotFile(disk, FILE)
                .read()
                .map(WireReader::new)
                .map(in ->
                        new RecoveryMarker(
                                Stage.valueOf(in.bytes().utf8()),
                                ListCodec.read(in, BytesCodec.INSTANCE)))
                .orElse(NONE);
    }

    void write(StoppedFolder folder) {
        WireWriter out = new WireWriter().bytes(Bytes.utf8(stage.name()));
        ListCodec.write(inventories, BytesCodec.INSTANCE, out);
        Bytes value = out.bytes();
        if (value.length() > MAX_BYTES)
            throw new RecoveryException(
                    "the survivors' catalogs are too large together; name fewer survivors");
        DualSlotFile file = new DualSlotFile(folder.disk(), FILE);
        var _ = file.read();
        folder.sync(file.write(value).orElseThrow(() -> writeFailure(folder)));
    }

    static RecoveryException writeFailure(StoppedFolder folder) {
        return new RecoveryException(
                "the disk of "
                        + folder.name()
                        + " did not take a write; free some space, and repeat the command");
    }
}
