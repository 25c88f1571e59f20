package io.capstan.zookeeper.compare;

import io.capstan.zookeeper.compare.Request.Fields;
import io.capstan.zookeeper.compare.Request.Op;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/// Three clients make seeded calls in turn, below a root of their own. So a difference spoils only
/// the rest of its round.
final class Round {
    static final int CALLS = 200;
    private static final int EVENT_XID = -1;
    private static final int EVENT_PATH_OFFSET = 24;

    interface Connection {
        void send(byte[] bytes);

        /// Gives fewer once the server has closed it.
        byte[] receive(int count);

        void close();
    }

    private final Supplier<Connection> server;
    private final Transcript transcript = new Transcript();
    private final Random random;
    private final String root;
    private final Requests requests;

    Round(Supplier<Connection> server, int seed) {
        this.server = server;
        random = new Random(seed);
        root = "/r" + seed;
        requests = new Requests(random, root);
    }

    Transcript run() {
        List<Client> clients = List.of(new Client(1), new Client(2), new Client(3));
        clients.getFirst().call(Op.CREATE.with(root, "", Requests.OPEN, 0));
        while (transcript.calls.size() < CALLS) clients.get(random.nextInt(clients.size())).act();
        for (Client client : clients) client.call(Op.CLOSE_SESSION.with());
        return transcript;
    }

    private final class Client {
        private final int number;
        private final byte[] password = new byte[16];
        private Connection connection = server.get();
        private boolean isConnected;
        private long session;
        private long seenZxid;

        Client(int number) {
            this.number = number;
            greet();
        }

        void act() {
            int choice = random.nextInt(100);
            if (!isConnected) call(requests.setWatches(seenZxid));
            else if (choice == 0) call(Op.CLOSE_SESSION.with());
            else if (choice > 6) call(requests.next());
            else {
                // Events have no order with what follows.
                call(Op.SYNC.with(root));
                if (choice > 2) call(requests.auth());
                else disconnect();
            }
        }

        private void disconnect() {
            connection.close();
            isConnected = false;
        }

        /// After the end of its session, a client first tries to resume that.
        private void greet() {
            connection.send(Fields.of(0, seenZxid, 40_000, session, password, false).frame());
            ByteBuffer in = receive();
            String answer = "version " + in.getInt() + " timeout " + in.getInt();
            boolean isResumed = session == in.getLong(in.position());
            session = in.getLong();
            in.get(password, 0, in.getInt());
            transcript.noteSession(session);
            transcript.add(number + " connects", answer + " " + isResumed + " " + in.get());
            isConnected = true;
            if (session == 0) disconnect();
        }

        void call(Request request) {
            while (!isConnected) {
                connection = server.get();
                greet();
            }
            Op type = request.type();
            int xid = type == Op.AUTH ? -4 : transcript.calls.size();
            connection.send(Fields.of(xid, type.number, request.fields()).frame());
            List<ByteBuffer> events = new ArrayList<>();
            ByteBuffer in = receive();
            for (; in.hasRemaining() && in.getInt() == EVENT_XID; in = receive()) events.add(in);
            if (!in.hasRemaining() || in.getInt(0) != xid) {
                transcript.add(number + " " + request, "no answer");
                disconnect();
                return;
            }
            events.removeIf(this::isOfEarlierRound);
            transcript.add(number, request, in.duplicate(), events);
            seenZxid = Math.max(seenZxid, in.getLong());
            boolean isOk = in.getInt() == 0;
            if (isOk && type.name().startsWith("CREATE")) requests.noteCreated(Transcript.text(in));
            if (type == Op.CLOSE_SESSION || (type == Op.AUTH && !isOk)) disconnect();
        }

        /// Its empty containers end after a minute, which a recursive watch of `/` reports.
        private boolean isOfEarlierRound(ByteBuffer event) {
            String path = Transcript.text(event.duplicate().position(EVENT_PATH_OFFSET));
            return path.startsWith("/r") && !(path + "/").startsWith(root + "/");
        }

        private ByteBuffer receive() {
            byte[] length = connection.receive(Integer.BYTES);
            return ByteBuffer.wrap(
                    length.length == 0
                            ? length
                            : connection.receive(ByteBuffer.wrap(length).getInt()));
        }
    }
}
