package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.id.TableId;
import io.capstan.core.wire.FieldsCodec;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The row `table/<name>` as nodes have it: id, name, the components of the public policy, and
/// tagged fields for all else. Commit wait has [a row of its own][CatalogKeys#commitWait].
///
/// @param entry the public form
public record TableRow(TableEntry entry, TableProtocol protocol) {
    /// Begins the row. No table has this id.
    private static final Bytes WITH_FIELDS = Bytes.ofLong(0);

    /// A bit for the letter of each trait; absent if they follow from the policy's components.
    private static final Field<Long> TRAITS = Field.ofNumber(1);

    private static final Field<SortedMap<String, String>> OPTIONS = FieldsCodec.textsByName(2);

    public static TableRow of(TableEntry entry) {
        return new TableRow(entry, TableProtocol.of(entry.policy()));
    }

    public static boolean hasFields(Bytes row) {
        return row.startsWith(WITH_FIELDS);
    }

    public Bytes encode() {
        return encode(Fields.NONE);
    }

    /// Keeps the fields of later releases that the `former` row of the table has.
    public Bytes encodeInPlaceOf(Bytes former) {
        if (!hasFields(former)) return encode();
        SortedMap<Integer, Bytes> unknown = new TreeMap<>(Parts.of(former).fields().byTag());
        unknown.remove(TRAITS.tag());
        unknown.remove(OPTIONS.tag());
        return encode(new Fields(unknown));
    }

    private Bytes encode(Fields unknown) {
        TablePolicy policy = entry.policy().withCommitWait(false);
        WireWriter out =
                new WireWriter().raw(WITH_FIELDS).i64(entry.id().value()).text(entry.name());
        TablePolicyCodec.INSTANCE.write(
                policy.withProtocolText(protocol.name(), policy.quorum()), out);
        long traits = protocol.traits().stream().mapToLong(TableRow::bit).sum();
        FieldsCodec.INSTANCE.write(
                policy.describesProtocol()
                        ? unknown.with(TRAITS, traits).with(OPTIONS, protocol.options())
                        : unknown,
                out);
        return out.take();
    }

    public static TableRow decode(Bytes row) {
        if (!hasFields(row)) return of(TableEntryCodec.INSTANCE.decode(row));
        Parts parts = Parts.of(row);
        return parts.fields()
                .get(TRAITS)
                .map(bits -> described(parts.plain(), bits, parts.fields()))
                .orElseGet(() -> of(parts.plain()));
    }

    private record Parts(TableEntry plain, Fields fields) {
        static Parts of(Bytes row) {
            WireReader in = new WireReader(row.slice(WITH_FIELDS.length(), row.length()));
            var plain =
                    new TableEntry(
                            new TableId(in.i64()), in.text(), TablePolicyCodec.INSTANCE.read(in));
            Fields fields = FieldsCodec.INSTANCE.read(in);
            in.requireEnd();
            return new Parts(plain, fields);
        }
    }

    private static TableRow described(TableEntry plain, long bits, Fields fields) {
        Set<Trait> traits = Trait.setOf(Trait.values());
        traits.removeIf(trait -> (bits & bit(trait)) == 0);
        TablePolicy policy = plain.policy();
        var protocol =
                new TableProtocol(
                        policy.replication(),
                        traits,
                        fields.get(OPTIONS).orElseGet(TreeMap::new),
                        policy.keepsPrefixes());
        return new TableRow(
                new TableEntry(
                        plain.id(),
                        plain.name(),
                        policy.withProtocol(protocol.name(), traits, protocol.options())),
                protocol);
    }

    private static long bit(Trait trait) {
        return 1L << (trait.letter - 'A');
    }
}
