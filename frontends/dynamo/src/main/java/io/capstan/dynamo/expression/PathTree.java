package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Paths with their common beginnings merged. No path is a prefix of another, and none treats as a
/// list what another treats as a map.
public final class PathTree {
    final SortedMap<String, PathTree> members = new TreeMap<>();
    final SortedMap<Integer, PathTree> elements = new TreeMap<>();

    /// The position, among the given paths, of the first that leads through this node.
    final int position;

    private PathTree(int position) {
        this.position = position;
    }

    /// `context` begins the message that refuses paths which overlap or conflict.
    public static PathTree of(List<Path> paths, String context) {
        PathTree root = new PathTree(0);
        for (int i = 0; i < paths.size(); i++) root.add(paths, i, context);
        return root;
    }

    private void add(List<Path> paths, int added, String context) {
        PathTree node = this;
        for (Path.Step step : paths.get(added).steps()) {
            if (node.position != added && node.isLeaf())
                throw clash(context, "overlap", paths, node, added);
            if (!(step instanceof Path.Member ? node.elements : node.members).isEmpty())
                throw clash(context, "conflict", paths, node, added);
            node =
                    switch (step) {
                        case Path.Member(String name) ->
                                node.members.computeIfAbsent(name, _ -> new PathTree(added));
                        case Path.Element(int index) ->
                                node.elements.computeIfAbsent(index, _ -> new PathTree(added));
                    };
        }
        if (node.position != added) throw clash(context, "overlap", paths, node, added);
    }

    private static ApiException clash(
            String context, String verb, List<Path> paths, PathTree node, int added) {
        return ApiException.validation(
                context
                        + "Two document paths "
                        + verb
                        + " with each other; must remove or rewrite one of these paths; path one: "
                        + paths.get(node.position)
                        + ", path two: "
                        + paths.get(added));
    }

    boolean isLeaf() {
        return members.isEmpty() && elements.isEmpty();
    }

    /// The names of the attributes at which the paths begin.
    public Set<String> attributes() {
        return members.keySet();
    }

    /// The parts of the item that the paths name. The chosen elements of a list move together.
    public Item project(Item item) {
        SortedMap<String, Value> kept = new TreeMap<>();
        members.forEach((name, child) -> {
            Value part = child.part(item.get(name));
            if (part != null) kept.put(name, part);
        });
        return new Item(kept);
    }

    private @Nullable Value part(@Nullable Value value) {
        if (isLeaf()) return value;
        if (value instanceof Item map) {
            Item kept = project(map);
            return kept.isEmpty() ? null : kept;
        }
        if (!(value instanceof Value.ListOf(List<Value> list, _))) return null;
        List<Value> kept = new ArrayList<>();
        elements.headMap(list.size())
                .forEach((index, child) -> {
                    Value part = child.part(list.get(index));
                    if (part != null) kept.add(part);
                });
        return kept.isEmpty() ? null : new Value.ListOf(kept);
    }
}
