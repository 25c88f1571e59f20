package io.capstan.sql.function.extension;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Domains;
import io.capstan.sql.type.Hstore;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.json.JsonText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The functions and operators of the extension `hstore`, apart from its comparisons.
public final class HstoreFunctions {
    private static final Pattern JSON_NUMBER =
            Pattern.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][-+]?\\d++)?");

    private HstoreFunctions() {}

    public static void register(FunctionRegistry registry) {
        registerOperators(registry);
        registerConstructors(registry.acceptingNulls());
        registerLists(registry);
        registry.scalar("hstore(text[]) hstore", a -> Hstore.of(a.array(0)));
        registry.scalar("defined(hstore, text) bool", a -> pairs(a).get(a.text(1)) != null);
        registry.scalar(
                "slice(hstore, text[]) hstore", a -> hstore(a, 0).filter(keys(a)::contains));
        FunctionRegistry json = registry.forTypes("json", "jsonb");
        json.scalar("hstore_to_T(hstore) T", a -> toJson(a, JsonText::quote));
        json.scalar("hstore_to_T_loose(hstore) T", a -> toJson(a, HstoreFunctions::looseJson));
        for (String names :
                List.of(
                        "delete -",
                        "exist ?",
                        "isexists ?",
                        "exists_any ?|",
                        "exists_all ?&",
                        "fetchval ->",
                        "hs_concat ||",
                        "hs_contains @>",
                        "hs_contained <@",
                        "hstore_to_array %%",
                        "hstore_to_matrix %#",
                        "populate_record #=",
                        "isdefined defined"))
            registry.alias(names.split(" ", 2)[0], names.split(" ", 2)[1]);
        registry.replayable("-> ? ?| ?& || - @> <@");
    }

    private static void registerOperators(FunctionRegistry registry) {
        registry.scalar("->(hstore, text) text", a -> pairs(a).get(a.text(1)));
        registry.scalar("->(hstore, text[]) text[]", HstoreFunctions::valuesAt);
        registry.scalar("?(hstore, text) bool", a -> pairs(a).containsKey(a.text(1)));
        registry.scalar(
                "?|(hstore, text[]) bool", a -> keys(a).stream().anyMatch(pairs(a)::containsKey));
        registry.scalar("?&(hstore, text[]) bool", a -> pairs(a).keySet().containsAll(keys(a)));
        registry.scalar("@>(hstore, hstore) bool", a -> hstore(a, 0).contains(hstore(a, 1)));
        registry.scalar("<@(hstore, hstore) bool", a -> hstore(a, 1).contains(hstore(a, 0)));
        registry.scalar("||(hstore, hstore) hstore", a -> hstore(a, 0).with(hstore(a, 1)));
        registry.scalar(
                "-(hstore, text) hstore", a -> hstore(a, 0).filter(key -> !key.equals(a.text(1))));
        registry.scalar(
                "-(hstore, text[]) hstore",
                a -> hstore(a, 0).filter(Predicate.not(keys(a)::contains)));
        registry.scalar(
                "-(hstore, hstore) hstore",
                a -> hstore(a, 0).filter(key -> !hstore(a, 1).agreesWith(hstore(a, 0), key)));
    }

    private static void registerConstructors(FunctionRegistry registry) {
        registry.scalar(
                "hstore(text, text) hstore",
                a ->
                        a.isNull(0)
                                ? null
                                : new Hstore.Builder()
                                        .add(a.text(0), (String) a.nullable(1))
                                        .build());
        registry.scalar(
                "hstore(text[], text[]) hstore",
                a -> a.isNull(0) ? null : Hstore.of(a.array(0), (ArrayValue) a.nullable(1)));
        registry.scalar("hstore(record) hstore", HstoreFunctions::ofRow);
        registry.scalar("#=(anyelement, hstore) anyelement", HstoreFunctions::populate);
        // What `SET column[key] = value` calls.
        registry.scalar(
                "hstore_assign(hstore, text, text) hstore",
                a ->
                        (a.isNull(0) ? Hstore.EMPTY : hstore(a, 0))
                                .with(
                                        new Hstore.Builder()
                                                .add((String) a.nullable(1), (String) a.nullable(2))
                                                .build()));
    }

    private static void registerLists(FunctionRegistry registry) {
        registry.scalar("akeys(hstore) text[]", a -> ArrayValue.of(List.copyOf(pairs(a).keySet())));
        registry.scalar(
                "avals(hstore) text[]",
                a -> ArrayValue.of(new ArrayList<@Nullable String>(pairs(a).values())));
        registry.scalar("%%(hstore) text[]", a -> ArrayValue.of(alternating(a)));
        registry.scalar(
                "%#(hstore) text[]",
                a ->
                        new ArrayValue(
                                List.of(
                                        new ArrayValue.Dimension(1, pairs(a).size()),
                                        new ArrayValue.Dimension(1, 2)),
                                alternating(a)));
        registry.setReturning("skeys(hstore) text", a -> pairs(a).keySet().iterator());
        registry.setReturning("svals(hstore) text", a -> pairs(a).values().iterator());
        registry.setReturning(
                "each(hstore) (key text, value text)",
                a ->
                        pairs(a).entrySet().stream()
                                .map(pair -> a.record(pair.getKey(), pair.getValue()))
                                .iterator());
    }

    private static Hstore hstore(Arguments a, int index) {
        return (Hstore) a.value(index);
    }

    private static Map<String, @Nullable String> pairs(Arguments a) {
        return hstore(a, 0).pairs();
    }

    /// The second argument without its NULLs.
    private static Set<String> keys(Arguments a) {
        Set<String> keys = new LinkedHashSet<>();
        for (Object key : a.array(1).elements()) if (key != null) keys.add((String) key);
        return keys;
    }

    private static ArrayValue valuesAt(Arguments a) {
        List<@Nullable Object> values = new ArrayList<>();
        for (Object key : a.array(1).elements())
            values.add(key == null ? null : pairs(a).get((String) key));
        return new ArrayValue(a.array(1).dimensions(), values);
    }

    private static List<@Nullable Object> alternating(Arguments a) {
        List<@Nullable Object> all = new ArrayList<>();
        pairs(a).forEach((key, value) -> {
            all.add(key);
            all.add(value);
        });
        return all;
    }

    private static Object toJson(Arguments a, UnaryOperator<String> json) {
        return TextFormat.parse(a.call().resultType(), hstore(a, 0).toJson(json), a.context());
    }

    private static String looseJson(String value) {
        if (value.equals("t") || value.equals("f")) return Boolean.toString(value.equals("t"));
        return JSON_NUMBER.matcher(value).matches() ? value : JsonText.quote(value);
    }

    /// The first argument. NULL stands for a row of NULLs.
    private static RecordValue row(Arguments a) {
        if (!a.type(0).is(SqlType.RECORD))
            throw new SqlException(SqlState.DATATYPE_MISMATCH, "first argument must be a row type");
        List<SqlType.Field> fields = a.type(0).fields();
        return a.nullable(0) instanceof RecordValue row
                ? row
                : new RecordValue(
                        fields,
                        Arrays.<@Nullable Object>asList(new @Nullable Object[fields.size()]));
    }

    private static Hstore ofRow(Arguments a) {
        RecordValue row = row(a);
        var result = new Hstore.Builder();
        for (int i = 0; i < row.fields().size(); i++) {
            SqlType.Field field = row.fields().get(i);
            Object value = row.values().get(i);
            result.add(
                    field.name(),
                    value == null ? null : TextFormat.format(field.type(), value, a.context()));
        }
        return result.build();
    }

    private static @Nullable Object populate(Arguments a) {
        RecordValue row = row(a);
        if (a.isNull(1)) return a.nullable(0);
        Map<String, @Nullable String> changes = hstore(a, 1).pairs();
        List<@Nullable Object> values = new ArrayList<>(row.values());
        for (int i = 0; i < values.size(); i++) {
            SqlType.Field field = row.fields().get(i);
            String text = changes.get(field.name());
            if (text != null) values.set(i, TextFormat.parse(field.type(), text, a.context()));
            else if (a.isNull(0) || changes.containsKey(field.name()))
                values.set(i, Domains.<@Nullable Object>check(field.type(), null, a.context()));
        }
        return Domains.check(a.type(0), new RecordValue(row.fields(), values), a.context());
    }
}
