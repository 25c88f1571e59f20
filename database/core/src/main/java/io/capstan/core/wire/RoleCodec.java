package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.Roles;
import java.util.Optional;
import java.util.stream.Stream;

/// Encodes a role, as the system table stores it.
public enum RoleCodec implements Codec<Role> {
    INSTANCE;

    /// The value of the row with all roles.
    public static Bytes encodeAll(Roles roles) {
        WireWriter out = new WireWriter();
        ListCodec.write(roles.all(), INSTANCE, out);
        return out.take();
    }

    /// The row does not exist before the first change.
    public static Roles decodeAll(Optional<Bytes> row) {
        if (row.isEmpty()) return Roles.INITIAL;
        WireReader in = new WireReader(row.get());
        Roles roles = new Roles(ListCodec.read(in, INSTANCE));
        in.requireEnd();
        return roles;
    }

    @Override
    public void write(Role value, WireWriter out) {
        writePassword(value.password(), out.text(value.name()).bool(value.canLogIn()));
        out.varint(value.memberOf().size());
        value.memberOf().forEach(out::text);
        out.varint(value.grants().size());
        value.grants().forEach(grant -> writeGrant(grant, out));
    }

    @Override
    public Role read(WireReader in) {
        return new Role(
                in.text(),
                in.bool(),
                readPassword(in),
                Stream.generate(in::text).limit(in.count()).toList(),
                Stream.generate(() -> readGrant(in)).limit(in.count()).toList());
    }

    static void writePassword(Optional<PasswordVerifier> password, WireWriter out) {
        out.bool(password.isPresent());
        password.ifPresent(its ->
                out.i32(its.iterations())
                        .bytes(its.salt())
                        .bytes(its.storedKey())
                        .bytes(its.serverKey()));
    }

    static Optional<PasswordVerifier> readPassword(WireReader in) {
        return in.bool()
                ? Optional.of(new PasswordVerifier(in.i32(), in.bytes(), in.bytes(), in.bytes()))
                : Optional.empty();
    }

    static void writeGrant(Grant grant, WireWriter out) {
        out.text(grant.privilege().word()).text(grant.tables()).bytes(grant.prefix());
    }

    static Grant readGrant(WireReader in) {
        String word = in.text();
        for (Privilege privilege : Privilege.values())
            if (privilege.word().equals(word)) return new Grant(privilege, in.text(), in.bytes());
        throw new MalformedDataException("unknown privilege");
    }
}
