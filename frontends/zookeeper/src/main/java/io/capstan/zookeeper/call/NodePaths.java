package io.capstan.zookeeper.call;

import io.capstan.core.Bytes;
import java.util.List;

/// The rules for the paths of nodes.
public final class NodePaths {
    public static final String ROOT = "/";
    public static final String SYSTEM = "/zookeeper";
    public static final String QUOTAS = "/zookeeper/quota";
    public static final String CONFIG = "/zookeeper/config";

    /// Marks an unfinished copy of another tree, which gets no sessions.
    public static final String MIGRATION = "/zookeeper/migration";

    /// Every tree has them. Parents come first.
    public static final List<String> BUILT_IN = List.of(ROOT, SYSTEM, QUOTAS, CONFIG);

    /// A longer path would not fit into the keys of its rows, and is invalid.
    public static final int MAX_BYTES = 4000;

    private NodePaths() {}

    public static boolean isValid(String path) {
        if (path.equals(ROOT)) return true;
        if (!path.startsWith(ROOT)
                || (3 * path.length() > MAX_BYTES && Bytes.utf8(path).length() > MAX_BYTES))
            return false;
        for (int start = 1, at = 1; at <= path.length(); at++) {
            char next = at == path.length() ? '/' : path.charAt(at);
            if (Character.isISOControl(next)
                    || (next >= 0xd800 && next <= 0xf8ff)
                    || next >= 0xfff0) return false;
            if (next != '/') continue;
            // The name is empty, or one or two dots.
            if ("..".regionMatches(0, path, start, at - start)) return false;
            start = at + 1;
        }
        return true;
    }

    /// ZooKeeper checks this first, and the other rules only once it has found the parent.
    public static boolean namesParent(String path) {
        return path.indexOf('/') >= 0 && path.indexOf('\0') < 0;
    }

    public static String childOf(String parent, String name) {
        return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
    }

    /// That of the root is the root.
    public static String parentOf(String path) {
        int end = path.lastIndexOf('/');
        return end <= 0 ? ROOT : path.substring(0, end);
    }
}
