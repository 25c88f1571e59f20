package io.capstan.gatewaysim.zookeeper;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Each session has an ephemeral node of its name, and one holds the lock until it ends.
///
/// Law: whoever wins the lock or hears of a deletion has found the former owner gone, which that
/// [Session] must allow. So no two holders trust their sessions at once.
final class Ephemerals {
    static final String PARENT = ZooKeeperClients.ROOT + "/ephemerals";
    static final String LOCK = PARENT + "/lock";

    private final ZooKeeperClients clients;
    private final Map<String, Session> owners = new TreeMap<>();
    private final NavigableMap<Long, Session> holderByZxid = new TreeMap<>();

    Ephemerals(ZooKeeperClients clients) {
        this.clients = clients;
    }

    void join(Session session) {
        String path = PARENT + "/" + session.name;
        if (owners.put(path, session) == null)
            session.call(Request.create(path, "", Request.EPHEMERAL), _ -> {});
    }

    void tryLock(Session session) {
        session.call(
                Request.create(LOCK, "", Request.EPHEMERAL),
                reply -> {
                    if (!reply.isOk()) return;
                    holderByZxid.put(reply.zxid(), session);
                    if (holderByZxid.size() > 1)
                        clients.mark(ZooKeeperPlan.Mark.LOCK_CHANGED_HANDS);
                    holderByZxid
                            .headMap(holderByZxid.lastKey())
                            .values()
                            .forEach(Session::foundGone);
                });
    }

    Optional<Session> lastHolder() {
        return holderByZxid.reversed().values().stream().findFirst().filter(Session::isServed);
    }

    void deleted(String path) {
        Optional.ofNullable(owners.get(path)).ifPresent(Session::foundGone);
    }

    void awaitNone(Runnable done) {
        clients.insist(
                Request.children(PARENT, false),
                reply -> {
                    if (reply.children().isEmpty()) done.run();
                    else clients.after(1_000, () -> awaitNone(done));
                });
    }
}
