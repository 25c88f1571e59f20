package io.capstan.core.access;

import io.capstan.core.Bytes;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A privilege on the keys with `prefix` in some tables.
///
/// `tables` is the name of a key-value table, or `DATABASE/SCHEMA/TABLE` for SQL. A final `*`
/// stands for any rest of such a name. Only [#ALL_TABLES] covers both kinds, `system`, and the
/// key-value tables in which SQL stores its rows. Those also hold catalogs and index entries, so
/// anything but reading them needs [#EVERYTHING].
public record Grant(Privilege privilege, String tables, Bytes prefix) {
    public static final String ALL_TABLES = "*";

    /// Includes managing users and nodes.
    public static final Grant EVERYTHING = on(Privilege.ADMINISTER, ALL_TABLES);

    /// Includes status, metrics and traces.
    public static final Grant MONITORING = on(Privilege.READ, "system");

    private static final String SQL_STORAGE = "sql.";
    private static final Pattern KEY_VALUE_TABLES = Pattern.compile("[A-Za-z_][\\w.-]{0,62}\\*?");

    /// The tables of some gateways can have longer names than those that store their rows.
    private static final Pattern GATEWAY_TABLES = Pattern.compile("[a-z]+\\.[\\w.-]{1,300}\\*?");

    private static final Pattern SQL_TABLES =
            Pattern.compile("[^/*]+/(\\*|[^/*]+/(\\*|[^/*]+\\*?))");

    /// A privilege on all keys.
    public static Grant on(Privilege privilege, String tables) {
        return new Grant(privilege, tables, Bytes.EMPTY);
    }

    /// Joins the names of a database, schema and table.
    public static String sqlName(String... parts) {
        return Stream.of(parts)
                .map(part -> part.replace("%", "%25").replace("/", "%2F").replace("*", "%2A"))
                .collect(Collectors.joining("/"));
    }

    /// Whether this grant allows all that the other one does.
    public boolean includes(Grant other) {
        return appliesTo(other.privilege, other.tables) && other.prefix.startsWith(prefix);
    }

    boolean appliesTo(Privilege needed, String name) {
        if (privilege != needed && privilege != Privilege.ADMINISTER) return false;
        if (name.startsWith(SQL_STORAGE)) return includes(onSqlStorage(needed));
        if (tables.equals(ALL_TABLES) || tables.equals(name)) return true;
        return tables.endsWith("*")
                && name.regionMatches(0, tables, 0, tables.length() - 1)
                && name.contains("/") == tables.contains("/")
                && !name.equals(MONITORING.tables);
    }

    /// What an administrator must grant to allow this.
    public Grant grantable() {
        return tables.startsWith(SQL_STORAGE) ? onSqlStorage(privilege) : this;
    }

    private static Grant onSqlStorage(Privilege needed) {
        return needed == Privilege.READ ? on(needed, ALL_TABLES) : EVERYTHING;
    }

    /// Why this cannot be granted; empty if it can.
    public Optional<String> problem() {
        String plain = Gateways.withoutReservedColon(tables);
        boolean isKeyValue = KEY_VALUE_TABLES.matcher(plain).matches();
        if (tables.startsWith(SQL_STORAGE)
                || !(isKeyValue
                        || tables.equals(ALL_TABLES)
                        || (GATEWAY_TABLES.matcher(plain).matches()
                                && Gateways.claiming(tables)
                                        .filter(GatewayTraits::hasLongNames)
                                        .isPresent())
                        || SQL_TABLES.matcher(tables).matches()))
            return Optional.of(
                    "cannot grant on '"
                            + tables
                            + "'; name a table, or DATABASE/SCHEMA/TABLE for SQL; a final * stands"
                            + " for any rest");
        boolean takesPrefix =
                isKeyValue && (privilege == Privilege.READ || privilege == Privilege.WRITE);
        return prefix.isEmpty() || takesPrefix
                ? Optional.empty()
                : Optional.of(
                        "a prefix limits only read and write on key-value tables; leave it out");
    }

    @Override
    public String toString() {
        return privilege.word()
                + " on "
                + tables
                + (prefix.isEmpty() ? "" : " with prefix " + prefix);
    }
}
