package io.capstan.zookeeper.call;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// Who may do what with one node.
public record Acl(List<Entry> entries) {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;

    public static final Acl OPEN = forAnyone(READ | WRITE | CREATE | DELETE | ADMIN);

    /// A longer one is invalid. Each change of a node or of its children copies it.
    public static final int MAX_BYTES = 16 << 10;

    /// `permissions` is a sum of the constants above.
    public record Entry(int permissions, Identity identity) {}

    public static Acl forAnyone(int permissions) {
        return new Acl(List.of(new Entry(permissions, Identity.ANYONE)));
    }

    /// Whether the caller has at least one of these permissions.
    public boolean allows(Caller caller, int permissions) {
        for (Entry entry : entries)
            if ((entry.permissions & permissions) != 0
                    && (entry.identity.equals(Identity.ANYONE)
                            || caller.identities().stream().anyMatch(entry.identity::includes)))
                return true;
        return caller.isSuperuser();
    }

    /// Its stored length.
    public int bytes() {
        return write(new WireWriter()).size();
    }

    public Acl withoutDigests() {
        return new Acl(
                entries.stream()
                        .map(entry ->
                                entry.identity.scheme().equals("digest")
                                        ? new Entry(
                                                entry.permissions,
                                                new Identity(
                                                        "digest",
                                                        entry.identity
                                                                .id()
                                                                .replaceFirst("(?s):.*", ":x")))
                                        : entry)
                        .toList());
    }

    public static Acl read(WireReader in) {
        return in.bool()
                ? OPEN
                : new Acl(Fields.readList(in, _ -> new Entry(in.i32(), Identity.read(in))));
    }

    public WireWriter write(WireWriter out) {
        return equals(OPEN)
                ? out.bool(true)
                : Fields.writeList(
                        out.bool(false),
                        entries,
                        (entry, _) -> entry.identity.write(out.i32(entry.permissions)));
    }
}
