package io.capstan.sql.system;

import io.capstan.sql.access.Acls;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The text of an `aclitem`, such as `ann=r*w/root`, and the functions on such values.
final class AclText {
    private static final String NAME = "((?:\"(?:[^\"]|\"\")*+\"|[^=/\"\\s])*+)";
    private static final Pattern PLAIN_NAME = Pattern.compile("\\w*");
    private static final Pattern ITEM =
            Pattern.compile(
                    "\\s*+(?:(?:group|user)\\s++)?"
                            + NAME
                            + "=([a-zA-Z*]*+)(?:/"
                            + NAME
                            + ")?\\s*+");

    private AclText() {}

    static void register(FunctionRegistry registry) {
        registry.scalar("acldefault(char, oid) aclitem[]", AclText::initial);
        registry.setReturning(
                "aclexplode(aclitem[]) (grantor oid, grantee oid, privilege_type text, is_grantable bool)",
                AclText::explode);
        registry.scalar("makeaclitem(oid, oid, text, bool) aclitem", AclText::make);
        registry.scalar("=(aclitem, aclitem) bool", a -> a.text(0).equals(a.text(1)));
        registry.scalar("@>(aclitem[], aclitem) bool", AclText::contains);
        registry.scalar("aclcontains(aclitem[], aclitem) bool", AclText::contains);
    }

    static ArrayValue array(List<AclItem> items, SessionRoles roles) {
        return ArrayValue.of(items.stream().<Object>map(item -> format(item, roles)).toList());
    }

    private static String format(AclItem item, SessionRoles roles) {
        var text = new StringBuilder(quote(roles.shown(item.grantee()))).append('=');
        for (SqlPrivilege privilege : SqlPrivilege.in(item.privileges()))
            text.append(privilege.letter())
                    .append((item.options() & privilege.bit()) != 0 ? "*" : "");
        return text.append('/').append(quote(roles.shown(item.grantor()))).toString();
    }

    static String normalize(String text, SessionAccess access) {
        AclItem item = parse(text, access.roles());
        for (String role : List.of(item.grantee(), item.grantor()))
            if (!role.equals(AclItem.PUBLIC))
                access.resolve(new RoleName(RoleName.Kind.NAMED, role));
        return format(item, access.roles());
    }

    private static String quote(String name) {
        return PLAIN_NAME.matcher(name).matches() ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    private static AclItem parse(String text, SessionRoles roles) {
        Matcher parts = ITEM.matcher(text);
        if (!parts.matches())
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    text.matches("\\s*\\w+\\s*")
                            ? "unrecognized key word: \"" + text.strip() + '"'
                            : "missing \"=\" sign");
        String letters = parts.group(2);
        if (!letters.matches("([" + SqlPrivilege.letters() + "]\\*?)*+"))
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "invalid mode character: must be one of \"" + SqlPrivilege.letters() + '"');
        return new AclItem(
                roles.stored(unquote(parts.group(1))),
                parts.group(3) == null ? RoleGraph.FIRST : roles.stored(unquote(parts.group(3))),
                SqlPrivilege.bits(letters.replace("*", "")),
                SqlPrivilege.bits(letters.replaceAll("[a-zA-Z](?!\\*)|\\*", "")));
    }

    private static String unquote(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }

    private static ArrayValue initial(Arguments a) {
        String owner = roleOf(a, 1);
        List<AclItem> items =
                switch (a.text(0)) {
                    case "s" -> Acls.initial(PrivilegeClass.SEQUENCE, owner);
                    case "F", "S" -> ownersOnly(owner, "U");

                    case "t" -> ownersOnly(owner, "C");
                    case "p" -> ownersOnly(owner, "sA");
                    default ->
                            Acls.initial(
                                    Stream.of(PrivilegeClass.values())
                                            .filter(kind ->
                                                    a.text(0).equals(String.valueOf(kind.code())))
                                            .findFirst()
                                            .orElseThrow(() ->
                                                    new SqlException(
                                                            SqlState.INTERNAL_ERROR,
                                                            "unrecognized objtype abbreviation: "
                                                                    + a.text(0))),
                                    owner);
                };
        return array(items, roles(a));
    }

    private static List<AclItem> ownersOnly(String owner, String letters) {
        return List.of(new AclItem(owner, owner, SqlPrivilege.bits(letters), 0));
    }

    private static Iterator<Object> explode(Arguments a) {
        return items(a).stream()
                .flatMap(item ->
                        SqlPrivilege.in(item.privileges()).stream()
                                .<Object>map(privilege ->
                                        a.record(
                                                oid(item.grantor()),
                                                oid(item.grantee()),
                                                privilege.keywords(),
                                                (item.options() & privilege.bit()) != 0)))
                .iterator();
    }

    private static String make(Arguments a) {
        int bit =
                SqlPrivilege.named(a.text(2))
                        .orElseThrow(() -> PrivilegeFunctions.unrecognized(a.text(2)))
                        .bit();
        return format(new AclItem(roleOf(a, 0), roleOf(a, 1), bit, a.bool(3) ? bit : 0), roles(a));
    }

    private static boolean contains(Arguments a) {
        AclItem wanted = parse(a.text(1), roles(a));
        return items(a).stream()
                .anyMatch(item ->
                        item.grantee().equals(wanted.grantee())
                                && item.grantor().equals(wanted.grantor())
                                && (wanted.privileges() & ~item.privileges()) == 0
                                && (wanted.options() & ~item.options()) == 0);
    }

    private static List<AclItem> items(Arguments a) {
        List<AclItem> items = new ArrayList<>();
        for (Object element : a.array(0).elements()) {
            if (element == null)
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "ACL arrays must not contain null values");
            items.add(parse((String) element, roles(a)));
        }
        return items;
    }

    /// An oid that no role has stands for itself.
    private static String roleOf(Arguments a, int index) {
        long oid = a.int8(index);
        return oid == 0
                ? AclItem.PUBLIC
                : RoleTables.withOid(a.context().service(SystemSession.class), oid)
                        .orElse(Long.toString(oid));
    }

    private static long oid(String role) {
        return role.matches("\\d{1,10}") ? Long.parseLong(role) : RoleGraph.oid(role);
    }

    private static SessionRoles roles(Arguments a) {
        return a.context().service(SystemSession.class).access().roles();
    }
}
