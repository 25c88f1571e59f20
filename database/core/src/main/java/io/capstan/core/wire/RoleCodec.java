package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleHistory;
import io.capstan.core.access.Roles;
import io.capstan.core.access.UndecidedChange;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Encodes a role, as the system table stores it.
public enum RoleCodec implements Codec<Role> {
    INSTANCE;

    /// Begins the row with all roles. Then come its fields, and each role with its own.
    private static final Bytes WITH_FIELDS = Bytes.wrap(new byte[] {0, 1});

    private static final Field<SortedMap<String, UndecidedChange>> UNDECIDED =
            FieldsCodec.field(
                    1,
                    Codec.byName(
                            Codec.of(
                                    (change, out) ->
                                            HybridTimeCodec.INSTANCE.write(
                                                    change.since(), out.bytes(change.undo())),
                                    in ->
                                            new UndecidedChange(
                                                    in.bytes(),
                                                    HybridTimeCodec.INSTANCE.read(in)))));

    private static final Field<SortedMap<String, String>> ROLE_ATTRIBUTES =
            FieldsCodec.textsByName(1);
    private static final Field<SortedMap<String, HybridTime>> ROLE_TIMES =
            FieldsCodec.field(2, Codec.byName(HybridTimeCodec.INSTANCE));

    /// The value of the row with all roles.
    public static Bytes encodeAll(Roles roles) {
        WireWriter out = new WireWriter().raw(WITH_FIELDS);
        FieldsCodec.INSTANCE.write(plus(Fields.NONE, UNDECIDED, roles.history().undecided()), out);
        out.varint(roles.all().size());
        for (Role role : roles.all()) {
            INSTANCE.write(role, out);
            Fields fields = plus(Fields.NONE, ROLE_ATTRIBUTES, roles.attributes(role.name()));
            FieldsCodec.INSTANCE.write(
                    plus(fields, ROLE_TIMES, roles.history().timesOf(role.name())), out);
        }
        return out.take();
    }

    private static <T extends Map<?, ?>> Fields plus(Fields fields, Field<T> field, T value) {
        return value.isEmpty() ? fields : fields.with(field, value);
    }

    public static boolean hasFields(Bytes row) {
        return row.startsWith(WITH_FIELDS);
    }

    /// The row does not exist before the first change.
    public static Roles decodeAll(Optional<Bytes> row) {
        if (row.isEmpty()) return Roles.INITIAL;
        if (!hasFields(row.get())) return ReleasedRoles.decode(row.get());
        WireReader in = new WireReader(row.get().slice(WITH_FIELDS.length(), row.get().length()));
        var undecided = FieldsCodec.INSTANCE.read(in).get(UNDECIDED).orElseGet(TreeMap::new);
        List<Role> roles = new ArrayList<>();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        SortedMap<String, SortedMap<String, HybridTime>> times = new TreeMap<>();
        for (int i = in.count(); i > 0; i--) {
            Role role = INSTANCE.read(in);
            Fields fields = FieldsCodec.INSTANCE.read(in);
            roles.add(role);
            fields.get(ROLE_ATTRIBUTES).ifPresent(own -> attributes.put(role.name(), own));
            fields.get(ROLE_TIMES).ifPresent(own -> times.put(role.name(), own));
        }
        in.requireEnd();
        return new Roles(roles, attributes).withHistory(new RoleHistory(times, undecided));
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
