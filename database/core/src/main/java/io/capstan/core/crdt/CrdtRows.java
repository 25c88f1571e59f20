package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.Contribution.Assignment;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Row;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// What clients see of a row in a table with `conflict=crdt`.
public final class CrdtRows {
    private final CrdtState state;
    final SortedMap<Place, Tally> counters;

    /// The places that have a value.
    final NavigableSet<Place> visible = new TreeSet<>();

    CrdtRows(CrdtState state) {
        this.state = state;
        counters = state.counters();
        for (Place place : state.places.keySet())
            if (place.type() != CrdtType.COUNTER) visible.add(place);
        visible.addAll(counters.keySet());
    }

    /// One row with the value as JSON and the context for removals; none if there is no value.
    public static List<Row> visible(TableId table, VersionedRow row) {
        CrdtState state = CrdtState.of(row);
        return new CrdtRows(state)
                .value().stream()
                        .map(value ->
                                new Row(
                                        row.key(),
                                        Bytes.utf8(value.toJson()),
                                        SeenRows.of(row).newest(),
                                        CrdtContext.encode(table, row.key(), state)))
                        .toList();
    }

    Optional<CrdtValue> value() {
        return visible.isEmpty() ? Optional.empty() : Optional.of(value(List.copyOf(visible), 0));
    }

    /// The value of places that share their first `depth` fields.
    private CrdtValue value(List<Place> places, int depth) {
        List<CrdtValue> values = new ArrayList<>();
        TreeSet<String> elements = new TreeSet<>();
        TreeMap<String, List<Place>> byField = new TreeMap<>();
        for (Place place : places) {
            if (place.path().size() > depth)
                byField.computeIfAbsent(place.path().get(depth), unused -> new ArrayList<>())
                        .add(place);
            else if (place.type() == CrdtType.SET) elements.add(place.element());
            else if (place.type() == CrdtType.REGISTER)
                values.add(new CrdtValue.Register(newestText(place)));
            else values.add(new CrdtValue.Counter(sum(place)));
        }
        if (!elements.isEmpty()) values.add(new CrdtValue.Set(elements));
        TreeMap<String, CrdtValue> fields = new TreeMap<>();
        byField.forEach((name, below) -> fields.put(name, value(below, depth + 1)));
        if (!fields.isEmpty()) values.add(new CrdtValue.Map(fields));
        return values.size() == 1 ? values.getFirst() : new CrdtValue.Mixed(values);
    }

    long sum(Place counter) {
        return counters.getOrDefault(counter, Tally.ZERO).sum();
    }

    private String newestText(Place register) {
        return state.at(register).values().stream()
                .map(Assignment.class::cast)
                .reduce((one, other) -> other.isAfter(one) ? other : one)
                .orElseThrow()
                .text();
    }

    /// The types that the key (an empty path) or a field has.
    List<CrdtType> typesAt(List<String> path) {
        List<CrdtType> types = new ArrayList<>();
        for (CrdtType type : CrdtType.values()) {
            Place next = visible.ceiling(new Place(path, type, ""));
            if (next == null || !next.isBelow(path)) break;
            if (type == (next.path().size() > path.size() ? CrdtType.MAP : next.type()))
                types.add(type);
        }
        return types;
    }
}
