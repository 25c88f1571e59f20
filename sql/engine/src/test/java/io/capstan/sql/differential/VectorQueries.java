package io.capstan.sql.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Generates queries for one expression with vectors, and its type. Most are valid; some have a
/// damaged literal, an extreme element or other dimensions.
final class VectorQueries {
    private static final String EXTREMES =
            "0 -0 65504 65519.9 65520 -70000 1e-8 6e-8 1e-40 1e-46 3e38 -3e38 4e38 1234567 0x1.8p1 0x10 +.5 1. 1E2 NaN -inf Infinity";

    private final Random random;

    /// Distances get no extreme elements, with which the order of additions would decide.
    private boolean isTame;

    private VectorQueries(long seed) {
        random = new Random(seed);
    }

    static List<String> of(long seed, int count) {
        var queries = new VectorQueries(seed);
        return Stream.generate(queries::expression)
                .limit(count)
                .map(each -> "select pg_typeof(x), x from (select " + each + ") t (x)")
                .toList();
    }

    private String expression() {
        isTame = false;
        int size = 1 + random.nextInt(4);
        String type = anyType();
        String dense = denseType();
        return switch (random.nextInt(16)) {
            case 0, 1 -> "'" + damaged(literal(type, size)) + "'::" + type;
            case 2, 3, 4 -> vector(type, size, 2);
            case 5, 6, 7 -> distance(type, size);
            case 8 -> bitDistance(1 + random.nextInt(20));
            case 9, 10 -> comparison(type, size);
            case 11 -> aggregate(dense, size);
            case 12 -> property(type, vector(type, size, 1));
            case 13 -> sorted(type);
            case 14 -> vector(type, size, 0) + "::" + type + "(" + pick("0 1 2 3 16001 1,2") + ")";
            default -> mixed(type, dense, size);
        };
    }

    private String vector(String type, int size, int depth) {
        int dimensions = random.nextInt(40) == 0 ? size + 1 : size;
        boolean isDense = !type.equals("sparsevec");
        int choice = depth == 0 ? random.nextInt(2) : random.nextInt(isDense ? 8 : 4);
        return switch (choice) {
            case 0 -> "'" + literal(type, dimensions) + "'::" + type;
            case 1 -> array(dimensions) + "::" + type;
            case 2 -> vector(anyType(), size, depth - 1) + "::" + type;
            case 3 -> "l2_normalize(" + vector(type, size, depth - 1) + ")";
            case 4 ->
                    "subvector(%s, %s, %s)"
                            .formatted(
                                    vector(type, size + 1, depth - 1),
                                    pick("1 1 2 2 0 -1 6 2147483647"),
                                    random.nextInt(5) > 0 ? size : pick("0 -1 2147483647"));
            case 5 ->
                    "("
                            + vector(type, 1, 0)
                            + " || "
                            + vector(type, Math.max(1, size - 1), 0)
                            + ")";
            default ->
                    "(%s %s %s)"
                            .formatted(
                                    vector(type, size, depth - 1),
                                    pick("+ - *"),
                                    vector(type, size, depth - 1));
        };
    }

    private String distance(String type, int size) {
        isTame = true;
        int longSize = Integer.parseInt(pick("0 0 0 0 0 100 1536 16000"));
        String a = longSize == 0 ? vector(type, size, 1) : longVector(type, longSize);
        String b = longSize == 0 ? vector(type, size, 1) : longVector(type, longSize);
        String functions =
                "l2_distance l1_distance cosine_distance inner_product T_l2_squared_distance T_negative_inner_product";
        return random.nextBoolean()
                ? a + " " + pick("<-> <#> <=> <+>") + " " + b
                : pick(functions).replace("T", type) + "(" + a + ", " + b + ")";
    }

    private String longVector(String type, int size) {
        return "array(select (i * %s %% 97 - 20) / 37.0 from generate_series(1, %s) i)::%s"
                .formatted(1 + random.nextInt(96), size, type);
    }

    private String bitDistance(int length) {
        String a = bits(length);
        String b = bits(random.nextInt(10) == 0 ? length + 1 : length);
        return random.nextBoolean()
                ? a + " " + pick("<~> <%>") + " " + b
                : pick("hamming_distance jaccard_distance") + "(" + a + ", " + b + ")";
    }

    private String bits(int length) {
        return "B'" + joined(length, "", _ -> pick("0 0 1")) + "'";
    }

    private String comparison(String type, int size) {
        String a = similar(type, size);
        String b = similar(type, 1 + random.nextInt(4));
        return random.nextBoolean()
                ? a + " " + pick("= <> < <= > >=") + " " + b
                : type + "_" + pick("cmp cmp eq ne lt le gt ge") + "(" + a + ", " + b + ")";
    }

    /// Such vectors often begin alike.
    private String similar(String type, int size) {
        return "'[" + joined(size, ",", _ -> pick("0 0 -0 1 -1 2")) + "]'::vector::" + type;
    }

    private String sorted(String type) {
        // The text would tell the two zeros apart, which are equal.
        return "(select replace(array_agg(distinct v order by v %s)::text, '-0', '0') from (values %s) r (v))"
                .formatted(
                        pick("asc desc"),
                        joined(6, ", ", _ -> "(" + similar(type, 1 + random.nextInt(3)) + ")"));
    }

    /// Its rows are literals. PostgreSQL would compute all other constants before the first row,
    /// and so might report another of two errors.
    private String aggregate(String type, int size) {
        IntFunction<String> row =
                _ ->
                        switch (random.nextInt(15)) {
                            case 0, 1, 2 -> "(null::" + type + ")";
                            case 3 -> "('" + literal(type, size + 1) + "'::" + type + ")";
                            default -> "('" + literal(type, size) + "'::" + type + ")";
                        };
        return "(select %s(v) from (values %s) r (v))"
                .formatted(pick("avg sum"), joined(1 + random.nextInt(3), ", ", row));
    }

    private String property(String type, String vector) {
        String function =
                pick("vector_dims vector_norm l2_norm binary_quantize to_json T_send real[] text");
        return function.matches("real.*|text")
                ? vector + "::" + function
                : function.replace("T", type) + "(" + vector + ")";
    }

    /// Two types meet, or a literal without one.
    private String mixed(String type, String dense, int size) {
        isTame = true;
        String a = vector(type, size, 0);
        String b = random.nextBoolean() ? vector(dense, size, 0) : "'" + literal(type, size) + "'";
        return switch (random.nextInt(3)) {
            case 0 -> pick("coalesce greatest least") + "(" + a + ", " + b + ")";
            case 1 -> "array[" + a + ", " + b + "]";
            default -> a + " " + pick("<-> <=> + * = <") + " " + b;
        };
    }

    private String literal(String type, int size) {
        if (!type.equals("sparsevec")) return "[" + joined(size, ",", _ -> number()) + "]";
        List<String> entries = new ArrayList<>();
        for (int index = 1; index <= size; index++)
            if (random.nextInt(3) > 0) entries.add(index + ":" + number());
        Collections.shuffle(entries, random);
        return "{" + String.join(",", entries) + "}/" + size;
    }

    private String array(int size) {
        String type = random.nextInt(30) == 0 ? "int8" : pick("int4 float4 float8 numeric");
        IntFunction<String> element =
                _ -> {
                    if (random.nextInt(60) == 0) return "null";
                    if (type.startsWith("int")) return Integer.toString(random.nextInt(-9, 10));
                    String number = number();
                    return number.startsWith("0x") ? "3" : number;
                };
        return "'{" + joined(size, ",", element) + "}'::" + type + "[]";
    }

    private String number() {
        if (!isTame && random.nextInt(12) == 0) return pick(EXTREMES);
        return random.nextBoolean()
                ? Integer.toString(random.nextInt(-3, 4))
                : Double.toString(random.nextInt(-4000, 4000) / 1000.0);
    }

    private String damaged(String literal) {
        int at = random.nextInt(literal.length() + 1);
        String characters = "    ,:[]{}/-+.e019x";
        String inserted =
                random.nextInt(3) == 0
                        ? ""
                        : String.valueOf(characters.charAt(random.nextInt(characters.length())));
        int end = Math.min(literal.length(), at + random.nextInt(2));
        return literal.substring(0, at) + inserted + literal.substring(end);
    }

    private String anyType() {
        return pick("vector halfvec sparsevec");
    }

    private String denseType() {
        return pick("vector halfvec");
    }

    private String pick(String words) {
        String[] all = words.split(" ", -1);
        return all[random.nextInt(all.length)];
    }

    private static String joined(int count, String separator, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
    }
}
