package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.time.IntervalFields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds types by name.
public final class TypeNames {
    /// Types of PostgreSQL that are refused as unsupported rather than unknown.
    private static final Pattern UNSUPPORTED = Pattern.compile("cid|xid8|regcollation");

    private static final int MAX_SPELLING_LENGTH = 200;
    private static final Pattern MODIFIERS =
            Pattern.compile("\\( ?(\\d{1,9}) ?(?:, ?(-?\\d{1,9}) ?)?\\)");

    private TypeNames() {}

    /// Finds a type by its name in `pg_type`.
    public static Optional<SqlType> find(String name) {
        boolean array = name.startsWith("_");
        String base = array ? name.substring(1) : name;
        for (SqlType type : SqlType.all()) {
            if (type.isArray() == array && type.kind().typeName.equals(base))
                return Optional.of(type);
        }
        return Optional.empty();
    }

    /// The type of an extension, without the oid that it has in a database.
    public static Optional<SqlType> ofExtension(String name) {
        return Arrays.stream(TypeKind.values())
                .filter(kind -> kind.isOfExtension() && kind.typeName.equals(name))
                .findFirst()
                .map(SqlType::of);
    }

    public static SqlType resolve(String name, List<Integer> modifiers, boolean array) {
        SqlType type = find(name).orElseThrow(() -> missing(name, array));
        return array ? withModifiers(type, modifiers).array() : withModifiers(type, modifiers);
    }

    /// Throws unless the kind of the type takes these modifiers.
    public static SqlType withModifiers(SqlType type, List<Integer> modifiers) {
        return modifiers.isEmpty() ? type : type.withTypmod(Typmods.encode(type.kind(), modifiers));
    }

    /// Reads a type as SQL spells it, such as `character varying(3)[]`.
    public static SqlType parse(String spelling) {
        if (spelling.length() > MAX_SPELLING_LENGTH) throw missing(spelling, false);
        Matcher matcher = MODIFIERS.matcher(spelling.replaceAll("\\s+", " "));
        var modifiers = new ArrayList<Integer>();
        if (matcher.find()) {
            modifiers.add(Integer.valueOf(matcher.group(1)));
            if (matcher.group(2) != null) modifiers.add(Integer.valueOf(matcher.group(2)));
        }
        String base =
                matcher.replaceFirst("").replaceAll("\\[\\d*]|^ ?\"?pg_catalog\"?\\.", "").strip();
        String name =
                base.startsWith("\"")
                        ? base.replace("\"", "")
                        : internalName(base.toLowerCase(Locale.ROOT));
        if (name.equals("interval") && !modifiers.isEmpty())
            modifiers.addFirst(IntervalFields.ALL.mask());
        return resolve(name, modifiers, spelling.strip().endsWith("]"));
    }

    private static String internalName(String name) {
        return switch (name) {
            case "int" -> "int4";
            case "dec", "decimal" -> "numeric";
            case "float" -> "float8";
            case "char" -> "bpchar";

            default ->
                    Arrays.stream(TypeKind.values())
                            .filter(kind -> kind.displayName.equals(name))
                            .map(kind -> kind.typeName)
                            .findFirst()
                            .orElse(name);
        };
    }

    private static SqlException missing(String name, boolean array) {
        if (UNSUPPORTED.matcher(name).matches())
            return new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "type " + name + " is not supported");
        return new SqlException(
                SqlState.UNDEFINED_OBJECT,
                "type \"" + name + (array ? "[]" : "") + "\" does not exist");
    }
}
