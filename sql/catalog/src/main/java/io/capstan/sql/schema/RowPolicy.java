package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A policy of row-level security. Its expressions are text in which relations have their schemas,
/// and in which columns have their tables if there is a subquery.
///
/// @param command the letter of a [SqlPrivilege], or [#ALL_COMMANDS]
/// @param roles [AclItem#PUBLIC] stands for all
public record RowPolicy(
        int oid,
        int parentOid,
        String name,
        boolean isPermissive,
        char command,
        List<String> roles,
        @Nullable String using,
        @Nullable String check,
        List<Dependency> dependencies)
        implements SchemaObject {
    public static final char ALL_COMMANDS = '*';

    static final int TAG = 57;

    static RowPolicy read(int oid, WireReader in) {
        return new RowPolicy(
                oid,
                in.varintAsInt(),
                in.text(),
                in.bool(),
                (char) in.u8(),
                FieldCodec.readList(in, WireReader::text),
                in.bool() ? in.text() : null,
                in.bool() ? in.text() : null,
                FieldCodec.readList(
                        in, _ -> Dependency.onColumn(in.varintAsInt(), in.varintAsInt())));
    }

    @Override
    public void write(WireWriter out) {
        out.varint(parentOid).text(name).bool(isPermissive).u8(command);
        FieldCodec.writeList(out, roles, WireWriter::text);
        for (String expression : Arrays.asList(using, check)) {
            out.bool(expression != null);
            if (expression != null) out.text(expression);
        }
        FieldCodec.writeList(
                out, dependencies, (_, each) -> out.varint(each.oid()).varint(each.column()));
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.POLICY;
    }

    @Override
    public RowPolicy renamed(int newSchemaOid, String newName) {
        return new RowPolicy(
                oid, parentOid, newName, isPermissive, command, roles, using, check, dependencies);
    }

    public RowPolicy withRoles(List<String> others) {
        return new RowPolicy(
                oid, parentOid, name, isPermissive, command, others, using, check, dependencies);
    }

    public RowPolicy withExpressions(
            @Nullable String newUsing, @Nullable String newCheck, List<Dependency> used) {
        return new RowPolicy(
                oid, parentOid, name, isPermissive, command, roles, newUsing, newCheck, used);
    }

    /// Null for all commands.
    public @Nullable SqlPrivilege privilege() {
        return command == ALL_COMMANDS
                ? null
                : SqlPrivilege.in(SqlPrivilege.bits(String.valueOf(command))).getFirst();
    }
}
