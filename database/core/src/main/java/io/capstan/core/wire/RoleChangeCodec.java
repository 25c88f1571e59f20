package io.capstan.core.wire;

import io.capstan.core.access.RoleChange;
import java.util.Optional;

/// Encodes one change of a role.
public enum RoleChangeCodec implements Codec<RoleChange> {
    INSTANCE;

    private static final int CREATE = 1;
    private static final int DROP = 2;
    private static final int SET_LOGIN = 3;
    private static final int SET_PASSWORD = 4;
    private static final int ADD_GRANT = 5;
    private static final int REMOVE_GRANT = 6;
    private static final int ADD_MEMBERSHIP = 7;
    private static final int REMOVE_MEMBERSHIP = 8;
    private static final int REMOVE_EXACT_GRANT = 9;
    private static final int SET_ATTRIBUTE = 10;

    @Override
    public void write(RoleChange value, WireWriter out) {
        out.text(value.role());
        switch (value) {
            case RoleChange.Create create -> out.u8(CREATE).bool(create.canLogIn());
            case RoleChange.Drop drop -> out.u8(DROP).bool(drop.ifExists());
            case RoleChange.SetLogin set -> out.u8(SET_LOGIN).bool(set.canLogIn());
            case RoleChange.SetPassword set ->
                    RoleCodec.writePassword(set.password(), out.u8(SET_PASSWORD));
            case RoleChange.SetAttribute set -> {
                out.u8(SET_ATTRIBUTE).text(set.name()).bool(set.value().isPresent());
                set.value().ifPresent(out::text);
            }
            case RoleChange.AddGrant add -> RoleCodec.writeGrant(add.grant(), out.u8(ADD_GRANT));
            case RoleChange.RemoveGrant remove ->
                    RoleCodec.writeGrant(remove.grant(), out.u8(REMOVE_GRANT));
            case RoleChange.RemoveExactGrant remove ->
                    RoleCodec.writeGrant(remove.grant(), out.u8(REMOVE_EXACT_GRANT));
            case RoleChange.AddMembership add -> out.u8(ADD_MEMBERSHIP).text(add.memberOf());
            case RoleChange.RemoveMembership remove ->
                    out.u8(REMOVE_MEMBERSHIP).text(remove.memberOf());
        }
    }

    @Override
    public RoleChange read(WireReader in) {
        String role = in.text();
        int kind = in.u8();
        return switch (kind) {
            case CREATE -> new RoleChange.Create(role, in.bool());
            case DROP -> new RoleChange.Drop(role, in.bool());
            case SET_LOGIN -> new RoleChange.SetLogin(role, in.bool());
            case SET_PASSWORD -> new RoleChange.SetPassword(role, RoleCodec.readPassword(in));
            case SET_ATTRIBUTE ->
                    new RoleChange.SetAttribute(
                            role, in.text(), in.bool() ? Optional.of(in.text()) : Optional.empty());
            case ADD_GRANT -> new RoleChange.AddGrant(role, RoleCodec.readGrant(in));
            case REMOVE_GRANT -> new RoleChange.RemoveGrant(role, RoleCodec.readGrant(in));
            case REMOVE_EXACT_GRANT ->
                    new RoleChange.RemoveExactGrant(role, RoleCodec.readGrant(in));
            case ADD_MEMBERSHIP -> new RoleChange.AddMembership(role, in.text());
            case REMOVE_MEMBERSHIP -> new RoleChange.RemoveMembership(role, in.text());
            default -> throw new MalformedDataException("unknown kind of role change: " + kind);
        };
    }
}
