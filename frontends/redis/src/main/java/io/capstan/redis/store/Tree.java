package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sequence of items, as a B+ tree whose inner nodes count the items below each child. Finding an
/// item by its key or its rank reads one page on each level, however many items there are or were.
///
/// A tree is either *sorted*, and gets items by [#put], or a *list*, and gets them by [#insert].
///
/// Invariants
/// 1. The root is stored in the row of the tree's owner. So a small tree has no row of its own.
/// 2. Changes stay in memory until the run ends, and each changed page is then written once.
/// 3. No page is empty. Pages are not merged otherwise.
public final class Tree {
    /// Units of the budget for passing an item, and for changing one.
    private static final int VISIT_UNITS = 2;

    private static final int CHANGE_UNITS = Storage.UNITS_PER_STEP;

    /// New items take memory before they are written, so their bytes cost units too.
    private static final int BYTES_PER_UNIT = 32;

    /// The way from the root to a position in a leaf, which may be the leaf's end.
    private record Path(List<Node> nodes, List<Integer> positions) {
        Path() {
            this(new ArrayList<>(4), new ArrayList<>(4));
        }

        Path add(Node node, int position) {
            nodes.add(node);
            positions.add(position);
            return this;
        }

        @Nullable Item item() {
            List<Item> items = nodes.getLast().items;
            return positions.getLast() < items.size() ? items.get(positions.getLast()) : null;
        }
    }

    private final Storage storage;
    private final Pages pages;
    private Node root;
    private long size;
    private boolean isChanged;

    Tree(Storage storage, Bytes area) {
        this.storage = storage;
        pages = new Pages(storage, area, 0, 0);
        root = new Node();
    }

    Tree(Storage storage, Bytes area, WireReader in) {
        this.storage = storage;
        pages = new Pages(storage, area, in.varint(), in.varint());
        root = Node.read(in);
        size = root.count();
    }

    public long size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public Item at(long rank) {
        return Objects.requireNonNull(pathTo(rank).item());
    }

    public @Nullable Bytes get(Bytes key) {
        Item item = pathTo(key).item();
        return item != null && item.key().equals(key) ? item.value() : null;
    }

    /// How many items have a smaller key.
    public long rankOf(Bytes key) {
        Path path = pathTo(key);
        long rank = path.positions.getLast();
        for (int level = 0; level < path.nodes.size() - 1; level++)
            for (int before = 0; before < path.positions.get(level); before++)
                rank += path.nodes.get(level).children.get(before).count;
        return rank;
    }

    /// Passes the items with ranks from `from` to before `until`, as far as there are any, while
    /// `visitor` returns true. It must not change the tree.
    public void scan(long from, long until, boolean backward, Predicate<Item> visitor) {
        if (from < until) visit(root, size, Math.max(from, 0), until, backward, visitor);
    }

    /// The items with ranks from `from` to before `until`.
    public List<Item> items(long from, long until) {
        List<Item> items = new ArrayList<>();
        scan(from, until, false, items::add);
        return items;
    }

    /// Returns the value that the key had.
    public @Nullable Bytes put(Bytes key, Bytes value) {
        Path path = pathTo(key);
        Item old = path.item();
        if (old != null && !old.key().equals(key)) old = null;
        change(path, old, new Item(key, value));
        return old == null ? null : old.value();
    }

    /// Returns the value that the key had.
    public @Nullable Bytes remove(Bytes key) {
        Path path = pathTo(key);
        Item old = path.item();
        if (old == null || !old.key().equals(key)) return null;
        change(path, old, null);
        return old.value();
    }

    /// Adds an item to a list, before the one with this rank or at the end.
    public void insert(long rank, Bytes value) {
        change(pathTo(rank), null, new Item(Bytes.EMPTY, value));
    }

    /// Adds a last item. In a sorted tree its key must be the greatest.
    public void append(Item item) {
        change(item.key().isEmpty() ? pathTo(size) : pathTo(item.key()), null, item);
    }

    public void set(long rank, Bytes value) {
        Path path = pathTo(rank);
        Item old = Objects.requireNonNull(path.item());
        change(path, old, new Item(old.key(), value));
    }

    public Item removeAt(long rank) {
        Path path = pathTo(rank);
        Item old = Objects.requireNonNull(path.item());
        change(path, old, null);
        return old;
    }

    /// Removes the items with ranks from `from` to before `until`, without reading whole leaves.
    public void removeRange(long from, long until) {
        if (Math.max(from, 0) >= Math.min(until, size)) return;
        storage.requireWritable();
        isChanged = true;
        if (from <= 0 && until >= size) {
            pages.discard();
            root = new Node();
        } else {
            cut(root, Math.max(from, 0), until, pathTo(Math.max(from, 0)).nodes.size() - 1);
        }
        size = root.count();
        shrinkRoot();
    }

    private void cut(Node node, long from, long until, int levelsBelow) {
        if (levelsBelow == 0) {
            List<Item> gone =
                    node.items.subList((int) from, (int) Math.min(until, node.items.size()));
            for (Item item : gone) node.itemBytes -= item.bytes();
            gone.clear();
            return;
        }
        long first = 0;
        for (Iterator<Node.Child> rest = node.children.iterator(); rest.hasNext(); ) {
            Node.Child child = rest.next();
            long start = Math.max(from - first, 0);
            long end = Math.min(until - first, child.count);
            first += child.count;
            if (start >= end) continue;
            if (levelsBelow > 1 || end - start < child.count)
                cut(pages.read(child), start, end, levelsBelow - 1);
            child.count -= end - start;
            child.isChanged = true;
            if (child.count > 0) continue;
            pages.remove(child);
            rest.remove();
        }
    }

    private boolean visit(
            Node node, long count, long from, long until, boolean back, Predicate<Item> visitor) {
        if (node.isLeaf()) {
            long end = Math.min(until, count);
            for (long i = from; i < end; i++) {
                storage.spend(VISIT_UNITS);
                if (!visitor.test(node.items.get((int) (back ? end - 1 - i + from : i))))
                    return false;
            }
            return true;
        }
        long passed = 0;
        for (Node.Child child : back ? node.children.reversed() : node.children) {
            long first = back ? count - passed - child.count : passed;
            passed += child.count;
            if (first + child.count <= from || first >= until) continue;
            long start = Math.max(from - first, 0);
            if (!visit(pages.read(child), child.count, start, until - first, back, visitor))
                return false;
        }
        return true;
    }

    private Path pathTo(Bytes key) {
        storage.spend(2 * VISIT_UNITS + key.length() / BYTES_PER_UNIT);
        Path path = new Path();
        Node node = root;
        while (!node.isLeaf()) {
            int position = node.childFor(key);
            path.add(node, position);
            node = pages.read(node.children.get(position));
        }
        return path.add(node, node.itemFor(key));
    }

    private Path pathTo(long rank) {
        if (rank < 0 || rank > size) throw new IndexOutOfBoundsException(rank);
        storage.spend(2 * VISIT_UNITS);
        Path path = new Path();
        Node node = root;
        long rest = rank;
        while (!node.isLeaf()) {
            int position = 0;
            while (position < node.children.size() - 1 && rest >= node.children.get(position).count)
                rest -= node.children.get(position++).count;
            path.add(node, position);
            node = pages.read(node.children.get(position));
        }
        return path.add(node, (int) rest);
    }

    /// Removes `old` and adds `added` where the path ends, and then repairs the nodes above.
    private void change(Path path, @Nullable Item old, @Nullable Item added) {
        storage.requireWritable();
        storage.spend(CHANGE_UNITS + (added == null ? 0 : added.bytes() / BYTES_PER_UNIT));
        if (added != null) storage.hold(Storage.OBJECT_BYTES + 3L * added.bytes());
        Node leaf = path.nodes.getLast();
        int position = path.positions.getLast();
        if (old != null) leaf.itemBytes -= leaf.items.remove(position).bytes();
        if (added != null) {
            leaf.items.add(position, added);
            leaf.itemBytes += added.bytes();
        }
        int growth = (added == null ? 0 : 1) - (old == null ? 0 : 1);
        size += growth;
        isChanged = true;
        boolean hasGrown = added != null;
        for (int level = path.nodes.size() - 2; level >= 0; level--)
            hasGrown = repair(path.nodes.get(level), path.positions.get(level), growth, hasGrown);
        if (added == null) shrinkRoot();
        else if (hasGrown) growRoot();
    }

    /// Returns whether the parent has got more children. Only then can it be too large itself.
    private boolean repair(Node parent, int position, int growth, boolean childHasGrown) {
        int children = parent.children.size();
        Node.Child child = parent.children.get(position);
        if (!child.isChanged) storage.spendOnChangedPage();
        child.count += growth;
        child.isChanged = true;
        if (child.count == 0) pages.remove(parent.children.remove(position));
        else if (childHasGrown) split(parent, position);
        return parent.children.size() > children;
    }

    private void split(Node parent, int position) {
        Node.Child child = parent.children.get(position);
        while (pages.read(child).mustSplit()) {
            Node.Child right = pages.read(child).split();
            child.count -= right.count;
            parent.children.add(position + 1, right);
            split(parent, position + 1);
        }
    }

    /// The owner's row has room for one page, so long separators go down a level too.
    private void growRoot() {
        while (root.bytes() > Node.PAGE_BYTES) {
            Node parent = new Node();
            parent.children.add(new Node.Child(Bytes.EMPTY, root));
            root = parent;
            split(parent, 0);
        }
    }

    private void shrinkRoot() {
        while (root.children.size() == 1) {
            Node.Child only = root.children.getFirst();
            if (only.parts > 1 || pages.read(only).bytes() > Node.PAGE_BYTES) return;
            root = pages.read(only);
            pages.remove(only);
        }
    }

    boolean isChanged() {
        return isChanged;
    }

    void write(WireWriter out) {
        pages.write(root, out);
        isChanged = false;
    }

    /// The owner is gone. The pages go at once if the items went one by one, and otherwise later.
    void discard() {
        if (isEmpty()) pages.writeEmpty();
        else pages.discard();
    }
}
