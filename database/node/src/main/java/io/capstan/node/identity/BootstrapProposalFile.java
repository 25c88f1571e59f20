package io.capstan.node.identity;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import java.util.Optional;

/// The file that records how a node enters its cluster: its proposal, and the initial cluster once
/// there is one.
///
/// The file's name starts like that of the identity, because a folder with only these two has not
/// taken part in anything.
final class BootstrapProposalFile {
    private static final String FILE = "identity-pledge";

    /// `cluster`: present once the node belongs to a cluster.
    record Content(BootstrapProposal proposal, Optional<InitialCluster> cluster) {}

    private final DualSlotFile file;

    BootstrapProposalFile(Disk disk) {
        file = new DualSlotFile(disk, FILE);
    }

    /// The folder's content. A torn first write counts as none: no other node has heard of it yet.
    Optional<Content> read() {
        return file.read().flatMap(BootstrapProposalFile::decode);
    }

    /// Writes the content and returns the file to sync before any of it is sent; empty if the disk
    /// did not take it.
    Optional<String> write(Content stored) {
        WireWriter out = new WireWriter();
        BootstrapCodec.write(stored.proposal, out);
        out.bool(stored.cluster.isPresent());
        stored.cluster.ifPresent(initialCluster -> BootstrapCodec.write(initialCluster, out));
        return file.write(out.bytes());
    }

    private static Optional<Content> decode(Bytes bytes) {
        try {
            WireReader in = new WireReader(bytes);
            BootstrapProposal proposal = BootstrapCodec.readProposal(in);
            Optional<InitialCluster> initialCluster =
                    in.bool() ? Optional.of(BootstrapCodec.readCluster(in)) : Optional.empty();
            in.requireEnd();
            return Optional.of(new Content(proposal, initialCluster));
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }
}
