package io.capstan.core.catalog;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the value of a row `table/<name>`. Older clients read it too, so commit wait has [a row
/// of its own][CatalogKeys#commitWait]. They ignore what follows the policy: one byte with the
/// marks of a [StoredPolicy], if it has any.
public enum TableEntryCodec implements Codec<TableEntry> {
    INSTANCE;

    @Override
    public void write(TableEntry value, WireWriter out) {
        out.i64(value.id().value()).text(value.name());
        StoredPolicy stored = StoredPolicy.of(value.policy().withCommitWait(false));
        TablePolicyCodec.INSTANCE.write(stored.base(), out);
        if (stored.marks() != 0) out.u8(stored.marks());
    }

    @Override
    public TableEntry read(WireReader in) {
        TableId id = new TableId(in.i64());
        String name = in.text();
        TablePolicy base = TablePolicyCodec.INSTANCE.read(in);
        if (base.commitWait())
            throw new MalformedDataException("commit wait in the row of a table");
        return new TableEntry(id, name, new StoredPolicy(base, marks(in)).policy());
    }

    private static int marks(WireReader in) {
        if (in.remaining() == 0) return 0;
        int marks = in.u8();
        if (marks == 0) throw new MalformedDataException("empty marks in the row of a table");
        return marks;
    }
}
