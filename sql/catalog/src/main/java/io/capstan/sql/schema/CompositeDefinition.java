package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A composite type.
///
/// @param relationOid its oid in `pg_class`
/// @param lastNumber the largest number that an attribute ever had
public record CompositeDefinition(
        int oid,
        int arrayOid,
        int relationOid,
        int schemaOid,
        String name,
        List<TableColumn> attributes,
        int lastNumber)
        implements TypeDefinition {
    static final int TAG = 22;

    public CompositeDefinition {
        attributes = List.copyOf(attributes);
    }

    static CompositeDefinition read(int oid, WireReader in) {
        return new CompositeDefinition(
                oid,
                in.varintAsInt(),
                in.varintAsInt(),
                in.varintAsInt(),
                in.text(),
                FieldCodec.readList(in, FieldCodec::readColumn),
                in.varintAsInt());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(arrayOid).varint(relationOid).varint(schemaOid).text(name);
        FieldCodec.writeList(out, attributes, FieldCodec::writeColumn);
        out.varint(lastNumber);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public List<Dependency> dependencies() {
        return attributes.stream()
                .flatMap(attribute -> Dependency.onAll(attribute.type()))
                .distinct()
                .toList();
    }

    @Override
    public Optional<Loss> without(Dependency dropped) {
        List<TableColumn> lost =
                attributes.stream()
                        .filter(attribute ->
                                Dependency.onAll(attribute.type()).anyMatch(dropped::equals))
                        .toList();
        return lost.stream()
                .findFirst()
                .map(first ->
                        new Loss(
                                "column " + first.name() + " of composite type " + name,
                                with(
                                        attributes.stream()
                                                .filter(attribute -> !lost.contains(attribute))
                                                .toList())));
    }

    @Override
    public List<Integer> partOids() {
        return List.of(arrayOid, relationOid);
    }

    @Override
    public CompositeDefinition renamed(int newSchemaOid, String newName) {
        return new CompositeDefinition(
                oid, arrayOid, relationOid, newSchemaOid, newName, attributes, lastNumber);
    }

    public Optional<TableColumn> attribute(String attributeName) {
        return attributes.stream()
                .filter(attribute -> attribute.name().equals(attributeName))
                .findFirst();
    }

    public CompositeDefinition with(List<TableColumn> newAttributes) {
        int last =
                Math.max(
                        lastNumber, newAttributes.isEmpty() ? 0 : newAttributes.getLast().number());
        return new CompositeDefinition(
                oid, arrayOid, relationOid, schemaOid, name, newAttributes, last);
    }

    /// Adds the attribute, or replaces the one with its number.
    public CompositeDefinition with(TableColumn attribute) {
        return with(
                Stream.concat(
                                attributes.stream()
                                        .filter(old -> old.number() != attribute.number()),
                                Stream.of(attribute))
                        .sorted(Comparator.comparingInt(TableColumn::number))
                        .toList());
    }
}
