package io.capstan.node.identity;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes bootstrap messages, with the proposals and initial clusters in them.
///
/// Values that the constructors would reject as broken invariants are malformed when they come from
/// outside.
public enum BootstrapCodec implements Codec<BootstrapMessage> {
    INSTANCE;

    /// A node of an initial cluster: its id, name and address. The admin address is left out: it
    /// may change, and an initial cluster does not. Each node publishes it in its row.
    private static final Codec<NodeEntry> FOUNDER =
            new Codec<>() {
                @Override
                public void write(NodeEntry value, WireWriter out) {
                    out.i64(value.id().value()).text(value.name()).text(value.address());
                }

                @Override
                public NodeEntry read(WireReader in) {
                    return new NodeEntry(new NodeId(in.i64()), in.text(), in.text());
                }
            };

    private static final int QUESTION = 1;
    private static final int PLEDGED = 2;
    private static final int FOUNDED = 3;
    private static final int REFUSED = 4;

    @Override
    public void write(BootstrapMessage value, WireWriter out) {
        switch (value) {
            case BootstrapMessage.Question question -> {
                out.u8(QUESTION);
                write(question.asker(), out);
            }
            case BootstrapMessage.NotInCluster pledged -> {
                out.u8(PLEDGED);
                write(pledged.proposal(), out);
            }
            case BootstrapMessage.InCluster founded -> {
                out.u8(FOUNDED);
                write(founded.cluster(), out);
                out.bool(founded.nodeOfSameName().isPresent());
                founded.nodeOfSameName().ifPresent(n -> FOUNDER.write(n, out));
            }
            case BootstrapMessage.Refused refused -> out.u8(REFUSED).text(refused.why());
        }
    }

    @Override
    public BootstrapMessage read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case QUESTION -> new BootstrapMessage.Question(readProposal(in));
            case PLEDGED -> new BootstrapMessage.NotInCluster(readProposal(in));
            case FOUNDED -> new BootstrapMessage.InCluster(readCluster(in), readNodeOfSameName(in));
            case REFUSED -> new BootstrapMessage.Refused(in.text());
            default -> throw new MalformedDataException("unknown bootstrap message " + kind);
        };
    }

    private static Optional<NodeEntry> readNodeOfSameName(WireReader in) {
        return in.bool() ? Optional.of(FOUNDER.read(in)) : Optional.empty();
    }

    static void write(InitialCluster initialCluster, WireWriter out) {
        out.i64(initialCluster.id().value());
        ListCodec.write(initialCluster.founders(), FOUNDER, out);
    }

    static InitialCluster readCluster(WireReader in) {
        ClusterId cluster = new ClusterId(in.i64());
        List<NodeEntry> founders = ListCodec.read(in, FOUNDER);
        boolean sound =
                !cluster.equals(ClusterId.UNKNOWN)
                        && !founders.isEmpty()
                        && founders.size() <= InitialCluster.MAX_FOUNDERS
                        && allDiffer(founders.stream().map(NodeEntry::id).toList())
                        && allDiffer(founders.stream().map(NodeEntry::name).toList());
        if (!sound)
            throw new MalformedDataException(
                    "an invalid initial cluster " + cluster + " of " + founders);
        return new InitialCluster(cluster, founders);
    }

    static void write(BootstrapProposal proposal, WireWriter out) {
        out.i64(proposal.id().value()).text(proposal.name()).text(proposal.address());
        out.varint(proposal.listed().size());
        proposal.listed().forEach(out::text);
    }

    static BootstrapProposal readProposal(WireReader in) {
        NodeId id = new NodeId(in.i64());
        String name = in.text();
        String address = in.text();
        List<String> listed = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) listed.add(in.text());
        boolean sound =
                !id.isNone()
                        && !id.isClient()
                        && !listed.isEmpty()
                        && listed.size() <= InitialCluster.MAX_FOUNDERS
                        && allDiffer(listed);
        if (!sound)
            throw new MalformedDataException(
                    "an invalid bootstrap proposal of " + id + " with " + listed);
        return new BootstrapProposal(id, name, address, listed);
    }

    private static boolean allDiffer(List<?> values) {
        return values.stream().distinct().count() == values.size();
    }
}
