package io.capstan.sql.schema;

import io.capstan.sql.syntax.QualifiedName;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The trigger functions that need no CREATE FUNCTION, with PostgreSQL's oids.
public enum BuiltInTrigger {
    SUPPRESS_REDUNDANT_UPDATES_TRIGGER(1291),
    TSVECTOR_UPDATE_TRIGGER(3752),
    TSVECTOR_UPDATE_TRIGGER_COLUMN(3753);

    private final int oid;

    BuiltInTrigger(int oid) {
        this.oid = oid;
    }

    public int oid() {
        return oid;
    }

    public String functionName() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<BuiltInTrigger> named(QualifiedName name) {
        if (name.schema() != null && !name.schema().equals("pg_catalog")) return Optional.empty();
        return Stream.of(values())
                .filter(each -> each.functionName().equals(name.name()))
                .findFirst();
    }

    public static Optional<BuiltInTrigger> withOid(int oid) {
        return Stream.of(values()).filter(each -> each.oid == oid).findFirst();
    }
}
