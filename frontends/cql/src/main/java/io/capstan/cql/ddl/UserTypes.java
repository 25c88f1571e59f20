package io.capstan.cql.ddl;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.cql.ddl.SchemaChange.Target;
import io.capstan.cql.ddl.SchemaChange.Verb;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.CqlType.UserType;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `CREATE TYPE`, `ALTER TYPE` and `DROP TYPE`.
final class UserTypes {
    /// A type with more parts in all is refused. Types inside types could otherwise double it at
    /// each step.
    private static final int MAX_PARTS = 2000;

    private static final int MAX_NAME_LENGTH = 16_000;

    private UserTypes() {}

    static @Nullable SchemaChange create(Definition.CreateType statement, Keyspace keyspace) {
        String name = statement.name().name();
        if (keyspace.types().containsKey(name)) {
            check(statement.lenient(), "A user type with name '{}' already exists", name);
            return null;
        }
        var type = new UserType(keyspace.name(), name, List.of(), List.of(), false);
        for (Definition.ColumnDefinition field : statement.fields()) {
            check(
                    !type.names().contains(field.name()),
                    "Duplicate field name '{}' in type '{}'",
                    field.name(),
                    name);
            type = withField(type, field, keyspace);
        }
        checkSize(name, type);
        return SchemaChange.of(Verb.CREATED, Target.TYPE, name, keyspace.withType(type));
    }

    private static UserType withField(
            UserType type, Definition.ColumnDefinition field, Keyspace keyspace) {
        CqlType added = keyspace.resolve(field.type());
        check(added != Scalar.COUNTER, "A user type cannot contain counters");
        check(
                !(added instanceof UserType && added.isMultiCell()),
                "A user type cannot contain non-frozen UDTs");
        check(
                !uses(added, type.name()),
                "Cannot add new field {} of type {} to user type {} as it would create a circular reference",
                field.name(),
                added,
                qualified(type));
        checkSize(field.name(), added);
        return new UserType(
                type.keyspace(),
                type.name(),
                Stream.concat(type.names().stream(), Stream.of(field.name())).toList(),
                Stream.concat(type.fields().stream(), Stream.of(added)).toList(),
                false);
    }

    static @Nullable SchemaChange alter(
            Definition.AlterType statement, @Nullable Keyspace keyspace) {
        UserType type = keyspace == null ? null : keyspace.types().get(statement.name().name());
        if (keyspace == null || type == null) {
            check(statement.lenient(), "Type {} doesn't exist", statement.name());
            return null;
        }
        UserType altered =
                statement.alteration() instanceof Definition.Add add
                        ? add(type, add, keyspace)
                        : rename(type, (Definition.Rename) statement.alteration());
        Keyspace after = keyspace.withType(altered);
        after.types().forEach(UserTypes::checkSize);
        return SchemaChange.of(Verb.UPDATED, Target.TYPE, type.name(), after);
    }

    private static UserType add(UserType type, Definition.Add add, Keyspace keyspace) {
        Definition.ColumnDefinition field = add.columns().getFirst();
        if (type.names().contains(field.name())) {
            check(
                    add.lenient(),
                    "Cannot add field {} to type {}: a field with name {} already exists",
                    field.name(),
                    qualified(type),
                    field.name());
            return type;
        }
        UserType altered = withField(type, field, keyspace);
        String keyed =
                tablesWhere(
                        keyspace,
                        column -> column.isPartitionKey() && uses(column.type(), type.name()));
        check(
                keyed.isEmpty(),
                "Cannot add new field {} of type {} to user type {} as the type is being used in partition key by the following tables: {}",
                field.name(),
                field.type(),
                type.name(),
                keyed);
        boolean unfrozen = !tablesWhere(keyspace, column -> column.type().equals(type)).isEmpty();
        check(
                !unfrozen || !altered.fields().getLast().isMultiCell(),
                "Non-frozen UDTs with nested non-frozen collections are not supported");
        return altered;
    }

    private static UserType rename(UserType type, Definition.Rename rename) {
        var names = new ArrayList<>(type.names());
        rename.names()
                .forEach((from, to) -> {
                    if (type.names().contains(from)) names.set(type.names().indexOf(from), to);
                    else
                        check(
                                rename.lenient(),
                                "Unkown field {} in user type {}",
                                from,
                                qualified(type));
                });
        for (String name : names)
            check(
                    Collections.frequency(names, name) == 1,
                    "Duplicate field name {} in type {}",
                    name,
                    type.name());
        return new UserType(type.keyspace(), type.name(), names, type.fields(), false);
    }

    static @Nullable SchemaChange drop(Definition.DropType statement, @Nullable Keyspace keyspace) {
        String name = statement.name().name();
        if (keyspace == null || !keyspace.types().containsKey(name))
            return Definitions.missing(statement.lenient(), "Type", statement.name());
        List<String> types =
                keyspace.types().values().stream()
                        .filter(type -> !type.name().equals(name) && uses(type, name))
                        .map(UserType::name)
                        .toList();
        check(
                types.isEmpty(),
                "Cannot drop user type '{}' as it is still used by user types {}",
                statement.name(),
                String.join(", ", types));
        String tables = tablesWhere(keyspace, column -> uses(column.type(), name));
        check(
                tables.isEmpty(),
                "Cannot drop user type '{}' as it is still used by tables {}",
                statement.name(),
                tables);
        return SchemaChange.of(Verb.DROPPED, Target.TYPE, name, keyspace.withoutType(name));
    }

    static void checkSize(String name, CqlType type) {
        check(
                name.length() <= MAX_NAME_LENGTH,
                "A name has {} characters; the limit is {}",
                name.length(),
                MAX_NAME_LENGTH);
        check(size(type) <= MAX_PARTS, "The type of {} has more than {} parts", name, MAX_PARTS);
    }

    private static String qualified(UserType type) {
        return type.keyspace() + "." + type.name();
    }

    private static int size(CqlType type) {
        return 1 + type.parts().stream().mapToInt(UserTypes::size).sum();
    }

    private static boolean uses(CqlType type, String name) {
        return type.refersTo(part -> part instanceof UserType user && user.name().equals(name));
    }

    private static String tablesWhere(Keyspace keyspace, Predicate<Column> test) {
        return keyspace.tables().values().stream()
                .filter(table -> table.columns().stream().anyMatch(test))
                .map(Table::name)
                .collect(Collectors.joining(", "));
    }
}
