package io.capstan.core.catalog;

import io.capstan.core.id.TableId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the value of a row `table/<name>`. Older clients read it too, so commit wait has [a row
/// of its own][CatalogKeys#commitWait].
public enum TableEntryCodec implements Codec<TableEntry> {
    INSTANCE;

    @Override
    public void write(TableEntry value, WireWriter out) {
        out.i64(value.id().value()).text(value.name());
        TablePolicyCodec.INSTANCE.write(value.policy().withCommitWait(false), out);
    }

    @Override
    public TableEntry read(WireReader in) {
        TableEntry table =
                new TableEntry(
                        new TableId(in.i64()), in.text(), TablePolicyCodec.INSTANCE.read(in));
        if (table.policy().commitWait())
            throw new MalformedDataException("commit wait in the row of a table");
        return table;
    }
}
