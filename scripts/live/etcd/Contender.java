import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/// Takes a lock and wins an election with jetcd, again and again, and records its fencing token
/// with a guarded write. With a file as the second argument, it takes each once, and writes only
/// when that file exists.
public class Contender {
    public static void main(String[] arguments) {
        Client client = Client.builder().endpoints(arguments[0].split(",")).build();
        Path signal = arguments.length > 1 ? Path.of(arguments[1]) : null;
        for (String kind : new String[] {"lock", "election"})
            new Thread(() -> contend(client, kind, signal)).start();
    }

    static void contend(Client client, String kind, Path signal) {
        while (true) {
            try {
                long lease = client.getLeaseClient().grant(3).get(10, SECONDS).getID();
                try (var renewals =
                        client.getLeaseClient()
                                .keepAlive(lease, Observers.observer(answer -> {}))) {
                    hold(client, kind, lease, signal);
                }
                client.getLeaseClient().revoke(lease).get(10, SECONDS);
                if (signal != null) return;
            } catch (Exception e) {
                System.out.println(kind + " failed: " + e);
            }
        }
    }

    static void hold(Client client, String kind, long lease, Path signal) throws Exception {
        ByteSequence key;
        long token;
        if (kind.equals("lock")) {
            key = client.getLockClient().lock(bytes(kind), lease).get(30, SECONDS).getKey();
            token =
                    client.getKVClient()
                            .get(key)
                            .get(10, SECONDS)
                            .getKvs()
                            .getFirst()
                            .getCreateRevision();
        } else {
            var leader =
                    client.getElectionClient()
                            .campaign(bytes(kind), lease, bytes("me"))
                            .get(30, SECONDS)
                            .getLeader();
            key = leader.getKey();
            token = leader.getRevision();
        }
        System.out.println(kind + " held");
        do Thread.sleep(50);
        while (signal != null && !Files.exists(signal));
        var write =
                client.getKVClient()
                        .txn()
                        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(token)))
                        .Then(
                                Op.put(
                                        bytes("tokens/" + kind + "/" + UUID.randomUUID()),
                                        bytes("" + token),
                                        PutOption.DEFAULT));
        System.out.println(
                kind + (write.commit().get(10, SECONDS).isSucceeded() ? " written" : " fenced"));
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
