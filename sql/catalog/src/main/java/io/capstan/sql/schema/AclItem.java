package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// The privileges that one role has given to another on one object, as bits of [SqlPrivilege].
///
/// @param grantee [#PUBLIC] for every role
/// @param options those of the privileges that the grantee may pass on
public record AclItem(String grantee, String grantor, int privileges, int options) {
    public static final String PUBLIC = "";

    public static List<AclItem> readAll(WireReader in) {
        return FieldCodec.readList(
                in, _ -> new AclItem(in.text(), in.text(), in.varintAsInt(), in.varintAsInt()));
    }

    public static void writeAll(WireWriter out, List<AclItem> items) {
        FieldCodec.writeList(
                out,
                items,
                (_, item) ->
                        out.text(item.grantee)
                                .text(item.grantor)
                                .varint(item.privileges)
                                .varint(item.options));
    }

    public boolean names(String role) {
        return grantee.equals(role) || grantor.equals(role);
    }
}
