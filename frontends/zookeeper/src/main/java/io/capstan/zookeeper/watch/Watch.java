package io.capstan.zookeeper.watch;

import io.capstan.zookeeper.call.Change;
import io.capstan.zookeeper.call.NodePaths;
import java.util.ArrayList;
import java.util.List;

/// What a connection wants to hear of.
public record Watch(Kind kind, String path) {
    /// The first two fire once.
    public enum Kind {
        DATA,
        CHILDREN,
        PERSISTENT,
        RECURSIVE
    }

    boolean firesOnce() {
        return kind == Kind.DATA || kind == Kind.CHILDREN;
    }

    /// All that the change would fire.
    static List<Watch> firedBy(Change change, boolean withRecursive) {
        String path = change.path();
        List<Watch> watches = new ArrayList<>();
        watches.add(new Watch(Kind.PERSISTENT, path));
        if (change.type() == Change.CHILDREN_CHANGED || change.type() == Change.DELETED)
            watches.add(new Watch(Kind.CHILDREN, path));
        if (change.type() == Change.CHILDREN_CHANGED) return watches;
        watches.add(new Watch(Kind.DATA, path));
        if (!withRecursive) return watches;
        for (; !path.equals(NodePaths.ROOT); path = NodePaths.parentOf(path))
            watches.add(new Watch(Kind.RECURSIVE, path));
        watches.add(new Watch(Kind.RECURSIVE, NodePaths.ROOT));
        return watches;
    }
}
