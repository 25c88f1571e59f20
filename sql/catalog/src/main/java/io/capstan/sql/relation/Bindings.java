package io.capstan.sql.relation;

import io.capstan.core.wire.MalformedDataException;
import java.util.List;
import java.util.stream.Stream;

/// What the names in a stored text were bound to, besides built-in objects and the relations in
/// FROM. Binding the text among only these repeats the choices that were made when it was stored.
///
/// @param searchPath the oids of the schemas for names without one, with `pg_catalog` at its place
/// @param objects the oids of routines, operators, types, collations and relations in literals
/// @param isPrinted whether the text has the schemas of the user's routines and collations; if not,
///   it is as its author wrote it
public record Bindings(List<Integer> searchPath, List<Integer> objects, boolean isPrinted) {
    /// For text from before cluster version 14.
    public static final Bindings NONE = new Bindings(List.of(), List.of(), true);

    private static final int FIRST_USER_OID = 16_384;

    /// In the search path, it says that the calls tell domains from their base types. No schema has
    /// this oid, so every release can read such a path.
    private static final int DISTINCT_DOMAINS = 1;

    public Bindings {
        searchPath = List.copyOf(searchPath);
        objects =
                objects.stream().filter(oid -> oid >= FIRST_USER_OID).distinct().sorted().toList();
    }

    public boolean areRecorded() {
        return !searchPath.isEmpty();
    }

    /// Releases before 0.6 took a domain for its base type when they chose an overload. Their texts
    /// keep that meaning.
    public boolean ignoresDomains() {
        return !searchPath.contains(DISTINCT_DOMAINS);
    }

    public Bindings withDistinctDomains() {
        return new Bindings(
                Stream.concat(searchPath.stream(), Stream.of(DISTINCT_DOMAINS)).toList(),
                objects,
                isPrinted);
    }

    public Bindings asWritten() {
        return new Bindings(searchPath, objects, false);
    }

    public Bindings with(List<Integer> otherObjects) {
        return new Bindings(searchPath, otherObjects, isPrinted);
    }

    /// For texts that share their bindings, as the defaults of one routine do.
    public Bindings and(Bindings other) {
        if (!areRecorded() || !other.areRecorded()) return NONE;
        return new Bindings(
                Stream.concat(searchPath.stream(), other.searchPath.stream()).distinct().toList(),
                Stream.concat(objects.stream(), other.objects.stream()).toList(),
                isPrinted && other.isPrinted);
    }

    /// The stored form: 1 if printed, the length of the search path, that path, and the objects.
    public List<Integer> numbers() {
        if (!areRecorded()) return List.of();
        return Stream.of(List.of(isPrinted ? 1 : 0, searchPath.size()), searchPath, objects)
                .flatMap(List::stream)
                .toList();
    }

    public static Bindings read(List<Integer> numbers) {
        if (numbers.isEmpty()) return NONE;
        if (numbers.size() < 2 || numbers.get(1) < 1 || numbers.get(1) > numbers.size() - 2)
            throw new MalformedDataException("the bindings of a definition are incomplete");
        int end = 2 + numbers.get(1);
        return new Bindings(
                numbers.subList(2, end),
                numbers.subList(end, numbers.size()),
                numbers.getFirst() == 1);
    }
}
