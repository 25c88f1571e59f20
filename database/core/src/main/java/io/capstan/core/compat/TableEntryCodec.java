package io.capstan.core.compat;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.Optional;

/// Encodes the value of a row `table/<name>`. Older clients read it too, so commit wait has a row
/// of its own. They ignore what follows the policy: one byte with the marks of a [StoredPolicy], if
/// it has any, and then the traits and options of its protocol.
public enum TableEntryCodec implements Codec<TableEntry> {
    INSTANCE;

    private static final int PROTOCOL_FOLLOWS = 0x80;

    /// Older clients take every table without such options for one with isolation.
    private static final QuorumPolicy NO_TRANSACTIONS =
            new QuorumPolicy(
                    ReplicaCount.MAJORITY,
                    ReplicaCount.MAJORITY,
                    ConflictRule.LWW,
                    Duration.ZERO,
                    true,
                    false);

    @Override
    public void write(TableEntry value, WireWriter out) {
        out.i64(value.id().value()).text(value.name());
        StoredPolicy stored = StoredPolicy.of(value.policy().withCommitWait(false));
        TablePolicy base = stored.base();
        TablePolicyCodec.INSTANCE.write(forOlderClients(base), out);
        if (base.describesProtocol())
            out.u8(stored.marks() | PROTOCOL_FOLLOWS).text(base.protocolText());
        else if (stored.marks() != 0) out.u8(stored.marks());
    }

    @Override
    public TableEntry read(WireReader in) {
        TableId id = new TableId(in.i64());
        String name = in.text();
        TablePolicy base = TablePolicyCodec.INSTANCE.read(in);
        if (base.commitWait() || base.describesProtocol())
            throw new MalformedDataException("older clients cannot read the row of table " + name);
        int marks = marks(in);
        if ((marks & PROTOCOL_FOLLOWS) != 0) base = withProtocol(base, in.text());
        return new TableEntry(id, name, new StoredPolicy(base, marks & ~PROTOCOL_FOLLOWS).policy());
    }

    private static TablePolicy forOlderClients(TablePolicy policy) {
        return policy.withProtocolText(
                policy.replication(),
                policy.has(Trait.ONE_ORDER) && !policy.has(Trait.TRANSACTIONS)
                        ? Optional.of(NO_TRANSACTIONS)
                        : policy.quorum());
    }

    private static TablePolicy withProtocol(TablePolicy shown, String text) {
        TablePolicy policy = shown.withProtocolText(text, shown.quorum());
        if (policy.has(Trait.ONE_ORDER)) policy = shown.withProtocolText(text, Optional.empty());
        if (!policy.describesProtocol() || !forOlderClients(policy).equals(shown))
            throw new MalformedDataException("the protocol " + text + " does not fit " + shown);
        return policy;
    }

    private static int marks(WireReader in) {
        if (in.remaining() == 0) return 0;
        int marks = in.u8();
        if (marks == 0) throw new MalformedDataException("empty marks in the row of a table");
        return marks;
    }
}
