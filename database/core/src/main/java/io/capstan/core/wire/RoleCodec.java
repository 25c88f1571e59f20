package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Encodes a role, as the system table stores it.
public enum RoleCodec implements Codec<Role> {
    INSTANCE;

    /// An attribute is stored as a grant on this and its name, with its value as the prefix. Such a
    /// grant allows nothing and cannot be given, so earlier releases can read and keep it.
    private static final String ATTRIBUTE = "sql.attribute.";

    /// The value of the row with all roles.
    public static Bytes encodeAll(Roles roles) {
        WireWriter out = new WireWriter();
        ListCodec.write(
                roles.all().stream().map(role -> withAttributes(role, roles)).toList(),
                INSTANCE,
                out);
        return out.take();
    }

    private static Role withAttributes(Role role, Roles roles) {
        List<Grant> grants = new ArrayList<>(role.grants());
        roles.attributes(role.name())
                .forEach((name, value) ->
                        grants.add(
                                new Grant(Privilege.CREATE, ATTRIBUTE + name, Bytes.utf8(value))));
        return role.withGrants(grants);
    }

    private static Role withoutAttributes(Role stored, SortedMap<String, String> found) {
        List<Grant> grants = new ArrayList<>();
        for (Grant grant : stored.grants()) {
            if (grant.tables().startsWith(ATTRIBUTE))
                found.put(grant.tables().substring(ATTRIBUTE.length()), grant.prefix().utf8());
            else grants.add(grant);
        }
        return stored.withGrants(grants);
    }

    /// The row does not exist before the first change.
    public static Roles decodeAll(Optional<Bytes> row) {
        if (row.isEmpty()) return Roles.INITIAL;
        WireReader in = new WireReader(row.get());
        List<Role> roles = new ArrayList<>();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        for (Role stored : ListCodec.read(in, INSTANCE))
            roles.add(
                    withoutAttributes(
                            stored,
                            attributes.computeIfAbsent(stored.name(), name -> new TreeMap<>())));
        in.requireEnd();
        return new Roles(roles, attributes);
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
