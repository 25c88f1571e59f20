package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// The rows of one [Tree]. A page that is too long for a row continues in further ones.
final class Pages {
    private static final int PART_BYTES = 512 << 10;

    /// A part's number is one byte of its key. A command that would need more is taken back.
    private static final int MAX_PARTS = 256;

    private final Storage storage;
    private final Bytes area;
    private final List<Node.Child> removed = new ArrayList<>(0);

    /// Both are 0 while the tree has no page.
    private long tree;

    private long lastPage;

    Pages(Storage storage, Bytes area, long tree, long lastPage) {
        this.storage = storage;
        this.area = area;
        this.tree = tree;
        this.lastPage = lastPage;
    }

    Node read(Node.Child child) {
        if (child.node != null) return child.node;
        Bytes page = row(child, 0);
        if (child.parts > 1) {
            WireWriter whole = new WireWriter(child.parts * PART_BYTES).raw(page);
            for (int part = 1; part < child.parts; part++) whole.raw(row(child, part));
            page = whole.take();
        }
        Node node = Node.read(new WireReader(page));
        storage.hold(page.length() + (long) Storage.OBJECT_BYTES * node.items.size());
        child.node = node;
        return node;
    }

    private Bytes row(Node.Child child, int part) {
        return storage.rows.value(key(child.page, part)).orElseThrow();
    }

    /// The child has left its tree.
    void remove(Node.Child child) {
        removed.add(child);
    }

    /// The whole tree is no longer needed.
    void discard() {
        if (tree != 0) storage.garbage.add(RowKeys.pages(area, tree));
        removed.clear();
        tree = lastPage = 0;
    }

    /// Stores the changed pages, and writes to `out` what the tree's owner must keep.
    void write(Node root, WireWriter out) {
        for (Node.Child child : removed) deleteParts(child, 0);
        removed.clear();
        writeChildren(root);
        if (root.isLeaf()) tree = lastPage = 0;
        root.write(out.varint(tree).varint(lastPage));
    }

    /// Deletes the pages of a tree that has no items left.
    void writeEmpty() {
        write(new Node(), new WireWriter(8));
    }

    private void writeChildren(Node parent) {
        for (Node.Child child : parent.children) {
            if (!child.isChanged) continue;
            Node node = read(child);
            writeChildren(node);
            WireWriter out = new WireWriter(node.bytes() + 64);
            node.write(out);
            store(child, out.take());
            child.isChanged = false;
        }
    }

    private void store(Node.Child child, Bytes page) {
        if (tree == 0) tree = storage.nextNumber();
        if (child.page == 0) child.page = ++lastPage;
        int parts = Math.ceilDiv(page.length(), PART_BYTES);
        if (parts > MAX_PARTS)
            throw new BudgetExceeded(
                    "ERR an element of a collection must have less than "
                            + MAX_PARTS * PART_BYTES
                            + " bytes");
        for (int part = 0; part < parts; part++) {
            int from = part * PART_BYTES;
            storage.put(
                    key(child.page, part),
                    page.slice(from, Math.min(from + PART_BYTES, page.length())));
        }
        deleteParts(child, parts);
    }

    private void deleteParts(Node.Child child, int kept) {
        for (int part = kept; part < child.parts; part++)
            storage.rows.delete(key(child.page, part));
        child.parts = kept;
    }

    private Bytes key(long page, int part) {
        return RowKeys.pages(area, tree).concat(Bytes.ofLong(page << 8 | part));
    }
}
