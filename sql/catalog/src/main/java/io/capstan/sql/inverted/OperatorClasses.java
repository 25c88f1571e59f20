package io.capstan.sql.inverted;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.OperatorClass;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The operator classes of all index methods, apart from the default ones of B-trees.
public final class OperatorClasses {
    /// A row of `pg_opclass`.
    ///
    /// @param input the name of a type, or of a pseudo-type such as `anyarray`
    /// @param extension what CREATE EXTENSION must have named, or empty
    public record Entry(int oid, OperatorClass operatorClass, String input, String extension) {
        public boolean accepts(SqlType type) {
            return inputsFor(type).contains(input);
        }
    }

    /// Clients do not rely on the oids of classes. They count from this one.
    private static final int FIRST_OID = 9_000;

    public static final List<Entry> ALL = all();

    private OperatorClasses() {}

    private static List<Entry> all() {
        var all = new ArrayList<Entry>();
        addOptional(
                all,
                IndexMethod.BTREE,
                "",
                "text_pattern_ops text, varchar_pattern_ops text, bpchar_pattern_ops bpchar, varchar_ops text");
        addDefaults(all, IndexMethod.GIN, "_ops", "anyarray, tsvector, jsonb");
        addOptional(all, IndexMethod.GIN, "", "jsonb_path_ops jsonb");
        addDefaults(
                all,
                IndexMethod.GIST,
                "_ops",
                "tsvector, tsquery, anyrange, anymultirange, point, box, circle");
        addOptional(all, IndexMethod.GIST, "", "inet_ops inet");
        addDefaults(all, IndexMethod.SPGIST, "_ops", "inet, anyrange, text, box");
        add(all, new OperatorClass(IndexMethod.GIST, "poly_ops", true), "polygon", "");
        add(all, new OperatorClass(IndexMethod.SPGIST, "poly_ops", true), "polygon", "");
        add(all, new OperatorClass(IndexMethod.SPGIST, "quad_point_ops", true), "point", "");
        addOptional(all, IndexMethod.SPGIST, "", "kd_point_ops point");
        addDefaults(
                all,
                IndexMethod.HASH,
                "_ops",
                """
                anyarray, bpchar, char, date, float4, float8, \
                inet, int2, int4, int8, interval, macaddr, \
                macaddr8, name, numeric, oid, record, text, time, \
                timestamptz, timetz, timestamp, bool, bytea, tid, \
                uuid, anyenum, anyrange, anymultirange, jsonb\
                """);
        addOptional(
                all,
                IndexMethod.HASH,
                "",
                "varchar_ops text, text_pattern_ops text, varchar_pattern_ops text, bpchar_pattern_ops bpchar");
        addDefaults(
                all,
                IndexMethod.BRIN,
                "_minmax_ops",
                """
                bytea, char, name, int8, int2, int4, text, \
                oid, tid, float4, float8, macaddr, macaddr8, \
                bpchar, time, date, timestamp, timestamptz, \
                interval, timetz, bit, varbit, numeric, uuid\
                """);
        addDefaults(all, IndexMethod.BRIN, "_inclusion_ops", "inet, anyrange");
        addOptional(all, IndexMethod.GIN, "pg_trgm", "gin_trgm_ops text");
        addOptional(all, IndexMethod.GIST, "pg_trgm", "gist_trgm_ops text");
        add(all, new OperatorClass(IndexMethod.HASH, "citext_ops", true), "citext", "citext");
        addOptional(all, IndexMethod.BTREE, "citext", "citext_pattern_ops citext");
        addScalars(all);
        for (IndexMethod method :
                List.of(IndexMethod.BTREE, IndexMethod.HASH, IndexMethod.GIN, IndexMethod.GIST))
            add(
                    all,
                    new OperatorClass(method, method.sqlName() + "_hstore_ops", true),
                    "hstore",
                    "hstore");
        add(all, new OperatorClass(IndexMethod.BTREE, "ltree_ops", true), "ltree", "ltree");
        add(all, new OperatorClass(IndexMethod.GIST, "gist_ltree_ops", true), "ltree", "ltree");
        add(all, new OperatorClass(IndexMethod.GIST, "gist__ltree_ops", true), "_ltree", "ltree");
        for (String type : List.of("vector", "halfvec", "sparsevec"))
            add(all, new OperatorClass(IndexMethod.BTREE, type + "_ops", true), type, "vector");
        addVectors(all);
        return List.copyOf(all);
    }

    private static void addVectors(List<Entry> all) {
        String ofBoth =
                """
                vector_l2_ops vector_ip_ops vector_cosine_ops halfvec_l2_ops halfvec_ip_ops \
                halfvec_cosine_ops bit_hamming_ops\
                """;
        String ofGraphs =
                """
                vector_l1_ops halfvec_l1_ops bit_jaccard_ops sparsevec_l2_ops sparsevec_ip_ops \
                sparsevec_cosine_ops sparsevec_l1_ops\
                """;
        for (IndexMethod method : List.of(IndexMethod.HNSW, IndexMethod.IVFFLAT)) {
            String names = method == IndexMethod.HNSW ? ofBoth + " " + ofGraphs : ofBoth;
            for (String name : names.split(" ", -1)) {
                boolean isDefault = method == IndexMethod.IVFFLAT && name.equals("vector_l2_ops");
                String type = name.substring(0, name.indexOf('_'));
                add(all, new OperatorClass(method, name, isDefault), type, "vector");
            }
        }
    }

    private static void add(
            List<Entry> all, OperatorClass operatorClass, String input, String extension) {
        all.add(new Entry(FIRST_OID + all.size(), operatorClass, input, extension));
    }

    private static void addScalars(List<Entry> all) {
        String types =
                "int2 int4 int8 float4 float8 oid timestamp timestamptz time timetz date interval macaddr macaddr8 inet text bpchar bytea bit varbit numeric uuid bool anyenum";
        for (String type : types.split(" ", -1)) {
            String name = type.replace("any", "") + "_ops";
            add(all, new OperatorClass(IndexMethod.GIN, name, true), type, "btree_gin");
            add(all, new OperatorClass(IndexMethod.GIST, "gist_" + name, true), type, "btree_gist");
        }
    }

    private static void addDefaults(
            List<Entry> all, IndexMethod method, String suffix, String types) {
        for (String type : types.split(", ", -1))
            add(all, new OperatorClass(method, type.replace("any", "") + suffix, true), type, "");
    }

    private static void addOptional(
            List<Entry> all, IndexMethod method, String extension, String entries) {
        for (String entry : entries.split(", ", -1)) {
            String[] words = entry.split(" ", -1);
            add(all, new OperatorClass(method, words[0], false), words[1], extension);
        }
    }

    /// pgvector's methods come with its extension.
    public static boolean isAvailable(IndexMethod method, SqlCatalog catalog) {
        return !method.isApproximate()
                || catalog.objects(InstalledExtension.class).stream()
                        .anyMatch(installed -> installed.name().equals("vector"));
    }

    /// The extension that the class of an index comes from.
    public static Optional<InstalledExtension> extensionOf(
            OperatorClass operatorClass, SqlCatalog catalog) {
        if (operatorClass.equals(OperatorClass.ORDERED)) return Optional.empty();
        return find(operatorClass.method(), operatorClass.name())
                .flatMap(entry ->
                        catalog.objects(InstalledExtension.class).stream()
                                .filter(installed -> installed.name().equals(entry.extension()))
                                .findFirst());
    }

    public static Optional<Entry> find(IndexMethod method, String name) {
        return ALL.stream()
                .filter(entry ->
                        entry.operatorClass().method() == method
                                && entry.operatorClass().name().equals(name))
                .findFirst();
    }

    /// The type of an indexed expression can change with that of a column.
    static void requireAccepted(OperatorClass operatorClass, SqlType type) {
        if (!find(operatorClass.method(), operatorClass.name()).orElseThrow().accepts(type))
            throw notAccepted(operatorClass.name(), type);
    }

    public static SqlException notAccepted(String className, SqlType type) {
        return SqlErrors.of(
                SqlState.DATATYPE_MISMATCH,
                "operator class \"%s\" does not accept data type %s",
                className,
                type.displayName());
    }

    /// The inputs of the classes that accept the type. The first is that of its default class.
    public static List<String> inputsFor(SqlType declared) {
        SqlType type = declared.base();
        if (type.kind() == TypeKind.CITEXT && !type.isArray())
            return List.of("citext", "text", "bpchar");
        if (type.isArray())
            return type.kind() == TypeKind.LTREE
                    ? List.of("anyarray", "_ltree")
                    : List.of("anyarray");
        if (type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR)) return List.of("text", "bpchar");
        return List.of(
                switch (type.category()) {
                    case 'E' -> "anyenum";
                    case 'C' -> "record";
                    case 'I' -> "inet";
                    case 'R' -> type.name().contains("multirange") ? "anymultirange" : "anyrange";
                    default -> type.name();
                });
    }

    public static Tokenizer tokenizer(OperatorClass operatorClass) {
        return switch (operatorClass.method().sqlName() + " " + operatorClass.name()) {
            case "gin tsvector_ops", "gist tsvector_ops" -> new LexemeTokens();
            case "gin gin_hstore_ops", "gist gist_hstore_ops" -> new PairTokens();
            case "gist gist_ltree_ops", "gist gist__ltree_ops" -> new LabelTokens();
            case "gin array_ops" -> new ElementTokens();
            case "gin jsonb_ops" -> new JsonTokens(true);
            case "gin jsonb_path_ops" -> new JsonTokens(false);
            case "gin gin_trgm_ops", "gist gist_trgm_ops" -> new TrigramTokens();
            default ->
                    operatorClass.method().isApproximate()
                                    || operatorClass
                                            .name()
                                            .matches("(\\w*point|box|poly|circle)_ops")
                            ? new NoTokens()
                            : new WholeValueTokens();
        };
    }
}
