package io.capstan.sql.system;

import io.capstan.sql.inverted.OperatorClasses;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The methods and operator classes of indexes, as the catalog shows them.
final class IndexClasses {
    private IndexClasses() {}

    static Stream<AddedRows.Row> pgAm(CatalogObjects objects) {
        return Stream.of(IndexMethod.values())
                .filter(method -> method != IndexMethod.BTREE)
                .filter(method -> OperatorClasses.isAvailable(method, objects.catalog()))
                .map(method ->
                        new AddedRows.Row()
                                .with("oid", method.oid)
                                .with("amname", method.sqlName())
                                .with("amtype", 'i'));
    }

    /// Those of extensions are in `pg_catalog` too, where `pg_dump` leaves them alone.
    static Stream<AddedRows.Row> pgOpclass(CatalogObjects objects) {
        return OperatorClasses.ALL.stream()
                .filter(entry ->
                        entry.extension().isEmpty() || extension(objects, entry).isPresent())
                .map(entry ->
                        new AddedRows.Row()
                                .with("oid", entry.oid())
                                .with("opcmethod", entry.operatorClass().method().oid)
                                .with("opcname", entry.operatorClass().name())
                                .with("opcintype", typeOid(objects, entry))
                                .with("opcdefault", entry.operatorClass().isDefault()));
    }

    /// The index of an exclusion constraint is a B-tree, but shows the method that was written.
    static IndexMethod method(RelationInfo.Index index) {
        return index.definition().isExclusion()
                ? IndexMethod.valueOf(
                        index.traits().exclusion().getFirst().toUpperCase(Locale.ROOT))
                : index.definition().method();
    }

    /// `pg_index.indclass`, from the oids of the B-tree's default classes.
    static List<Integer> oids(IndexDefinition index, List<Integer> defaults) {
        var oids = new ArrayList<Integer>();
        for (IndexDefinition.Part part : index.parts())
            oids.add(entry(part).map(OperatorClasses.Entry::oid).orElse(defaults.get(oids.size())));
        return oids;
    }

    /// What follows the part in CREATE INDEX, with its space.
    static String clause(CatalogObjects objects, IndexDefinition.Part part) {
        if (part.operatorClass().isDefault()) return "";
        String qualifier =
                entry(part)
                        .flatMap(entry -> extension(objects, entry))
                        .flatMap(extension -> objects.schema(extension.schemaOid()))
                        .filter(schema -> !objects.session().searchPath().contains(schema.name()))
                        .map(schema -> Identifiers.quote(schema.name()) + ".")
                        .orElse("");
        return " " + qualifier + part.operatorClass().name();
    }

    private static Optional<OperatorClasses.Entry> entry(IndexDefinition.Part part) {
        return OperatorClasses.find(part.operatorClass().method(), part.operatorClass().name());
    }

    private static Optional<InstalledExtension> extension(
            CatalogObjects objects, OperatorClasses.Entry entry) {
        return OperatorClasses.extensionOf(entry.operatorClass(), objects.catalog());
    }

    private static int typeOid(CatalogObjects objects, OperatorClasses.Entry entry) {
        return extension(objects, entry)
                .filter(_ -> TypeNames.find(entry.input()).isEmpty())
                .flatMap(extension -> objects.catalog().type(extension.schemaOid(), entry.input()))
                .map(SqlType::oid)
                .orElseGet(() -> typeOid(entry.input()));
    }

    private static int typeOid(String input) {
        return switch (input) {
            case "anyarray" -> 2277;
            case "anyenum" -> 3500;
            case "citext" -> SqlType.of(TypeKind.CITEXT).oid();
            case "anyrange" -> 3831;
            case "anymultirange" -> 4537;
            default -> TypeNames.resolve(input, List.of(), false).oid();
        };
    }
}
