package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A domain with its own constraints. Those of a domain that it is based on apply too.
public record DomainDefinition(
        int oid,
        int arrayOid,
        int schemaOid,
        String name,
        SqlType base,
        boolean notNull,
        @Nullable StoredExpression defaultValue,
        List<CheckConstraint> checks)
        implements TypeDefinition {
    static final int TAG = 21;

    public DomainDefinition {
        checks = List.copyOf(checks);
    }

    static DomainDefinition read(int oid, WireReader in) {
        return new DomainDefinition(
                oid,
                in.varintAsInt(),
                in.varintAsInt(),
                in.text(),
                FieldCodec.readType(in),
                in.bool(),
                FieldCodec.readOptional(in),
                FieldCodec.readList(in, TableCodec::readCheck));
    }

    @Override
    public void write(WireWriter out) {
        FieldCodec.writeType(out.varint(arrayOid).varint(schemaOid).text(name), base);
        FieldCodec.writeOptional(out.bool(notNull), defaultValue);
        FieldCodec.writeList(out, checks, TableCodec::writeCheck);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.DOMAIN;
    }

    /// The expressions of a domain have no columns. They list the oids of the objects that they use
    /// in that place.
    @Override
    public List<Dependency> dependencies() {
        Stream<Integer> used =
                Stream.concat(
                                Stream.ofNullable(defaultValue),
                                checks.stream().map(CheckConstraint::condition))
                        .flatMap(expression -> expression.columns().stream());
        return Stream.concat(Dependency.onAll(base), used.map(Dependency::on)).distinct().toList();
    }

    @Override
    public Optional<Loss> without(Dependency dropped) {
        List<CheckConstraint> lost =
                checks.stream()
                        .filter(check -> check.condition().columns().contains(dropped.oid()))
                        .toList();
        if (lost.isEmpty()
                || Dependency.onAll(base).anyMatch(dropped::equals)
                || (defaultValue != null && defaultValue.columns().contains(dropped.oid())))
            return Optional.empty();
        return Optional.of(
                new Loss(
                        "constraint " + lost.getFirst().name(),
                        with(checks.stream().filter(check -> !lost.contains(check)).toList())));
    }

    @Override
    public List<Integer> partOids() {
        return Stream.concat(Stream.of(arrayOid), checks.stream().map(CheckConstraint::oid))
                .toList();
    }

    @Override
    public DomainDefinition renamed(int newSchemaOid, String newName) {
        return new DomainDefinition(
                oid, arrayOid, newSchemaOid, newName, base, notNull, defaultValue, checks);
    }

    public Optional<CheckConstraint> check(String checkName) {
        return checks.stream().filter(check -> check.name().equals(checkName)).findFirst();
    }

    DomainDefinition withBase(SqlType newBase) {
        return new DomainDefinition(
                oid, arrayOid, schemaOid, name, newBase, notNull, defaultValue, checks);
    }

    public DomainDefinition withNotNull(boolean required) {
        return new DomainDefinition(
                oid, arrayOid, schemaOid, name, base, required, defaultValue, checks);
    }

    public DomainDefinition withDefault(@Nullable StoredExpression value) {
        return new DomainDefinition(oid, arrayOid, schemaOid, name, base, notNull, value, checks);
    }

    public DomainDefinition with(List<CheckConstraint> newChecks) {
        return new DomainDefinition(
                oid, arrayOid, schemaOid, name, base, notNull, defaultValue, newChecks);
    }

    /// Adds the check, or replaces the one with its oid.
    public DomainDefinition with(CheckConstraint check) {
        return with(
                Stream.concat(
                                checks.stream().filter(old -> old.oid() != check.oid()),
                                Stream.of(check))
                        .sorted(Comparator.comparingInt(CheckConstraint::oid))
                        .toList());
    }

    DomainDefinition mapExpressions(UnaryOperator<StoredExpression> change) {
        return withDefault(defaultValue == null ? null : change.apply(defaultValue))
                .with(
                        checks.stream()
                                .map(check -> check.withCondition(change.apply(check.condition())))
                                .toList());
    }
}
