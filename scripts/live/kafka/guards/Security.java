import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;

/// Logins, grants and a rate limit on a secure node. Arguments: its address, and the command `capstan`.
String command;

void main(String[] arguments) throws Exception {
    command = arguments[1];
    Path certs = Path.of(System.getenv("CAPSTAN_CERTS"));
    String password = System.getenv("CAPSTAN_NEW_PASSWORD");
    Clients plain = new Clients(arguments[0]);
    Clients tls = plain.with("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.location", certs.resolve("ca.crt").toString());
    Clients root = tls.with("ssl.keystore.type", "PEM", "ssl.keystore.key", Files.readString(certs.resolve("client.root.key")), "ssl.keystore.certificate.chain", Files.readString(certs.resolve("client.root.crt")));
    capstan("user create ann");
    capstan("grant read,write,create --table kafka:shop.* --to ann");
    capstan("grant read --table kafka:__consumer_offsets --prefix shop. --to ann");
    capstan("grant write --table kafka:__transaction_state --prefix shop. --to ann");
    root.create("secrets", 1);
    send(root, "secrets", 1);

    for (Clients stranger : List.of(plain, tls)) fails(TimeoutException.class, () -> send(stranger.with("max.block.ms", 3_000), "secrets", 1));
    for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256")) {
        fails(SaslAuthenticationException.class, () -> send(login(tls, mechanism, "wrong"), "shop.orders", 1));
        send(login(tls, mechanism, password), "shop.orders", 1);
    }
    Clients ann = login(tls, "SCRAM-SHA-256", password);
    ann.read("shop.orders", "shop.packers", 2, _ -> {});
    fails(TopicAuthorizationException.class, () -> send(ann, "secrets", 1));
    fails(TopicAuthorizationException.class, () -> read(ann, "secrets", "shop.spies"));
    fails(GroupAuthorizationException.class, () -> read(ann, "shop.orders", "others"));
    try (var admin = ann.admin(); var own = ann.producer("transactional.id", "shop.till"); var foreign = ann.producer("transactional.id", "bank")) {
        Clients.check(admin.listTopics().names().get().equals(Set.of("shop.orders")), "ann sees other topics");
        fails(TopicAuthorizationException.class, () -> admin.deleteTopics(List.of("shop.orders")).all().get());
        own.initTransactions();
        fails(TransactionalIdAuthorizationException.class, () -> {
            foreign.initTransactions();
            return true;
        });
    }
    capstan("limit set --for-user ann 10");
    long start = System.nanoTime();
    send(ann, "shop.orders", 60);
    Clients.check(System.nanoTime() - start > 3e9, "the rate limit has no effect");
}

void capstan(String line) throws Exception {
    var process = new ProcessBuilder((command + " " + line).split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    process.getOutputStream().close();
    Clients.check(process.waitFor() == 0, line + " has failed");
}

Clients login(Clients tls, String mechanism, String password) {
    String module = "org.apache.kafka.common.security." + (mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule");
    return tls.with("security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", module + " required username=\"ann\" password=\"" + password + "\";");
}

boolean send(Clients clients, String topic, int count) throws Exception {
    try (var producer = clients.producer()) {
        for (int i = 0; i < count; i++) producer.send(new ProducerRecord<>(topic, new byte[1])).get();
    }
    return true;
}

boolean read(Clients clients, String topic, String group) {
    clients.read(topic, group, 1, _ -> {});
    return true;
}

void fails(Class<? extends Exception> expected, Callable<?> call) {
    try {
        call.call();
    } catch (Exception thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) if (expected.isInstance(cause)) return;
        throw new AssertionError("no " + expected.getSimpleName(), thrown);
    }
    throw new AssertionError("no " + expected.getSimpleName());
}
