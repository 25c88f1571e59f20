package io.capstan.server.sink;

import io.capstan.client.saga.wire.CodecParts;
import io.capstan.core.wire.Codec;
import io.capstan.sqlstore.sink.SinkDefinition;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/// Where a sink sends, and with which credentials. All of it is sealed: a URL may have a token, and
/// nobody can lead stored credentials to another host. What is not used is empty.
///
/// @param secret the password for SASL, or HTTP's header `Authorization`
/// @param authorities the certificates to trust in place of the JDK's; PEM, like the next two
public record SinkConnection(
        String address,
        String saslMechanism,
        String user,
        String secret,
        String authorities,
        String certificate,
        String key) {
    public static final Codec<SinkConnection> CODEC =
            CodecParts.versioned(
                    1,
                    (it, out) ->
                            List.of(
                                            it.address,
                                            it.saslMechanism,
                                            it.user,
                                            it.secret,
                                            it.authorities,
                                            it.certificate,
                                            it.key)
                                    .forEach(out::text),
                    in ->
                            new SinkConnection(
                                    in.text(), in.text(), in.text(), in.text(), in.text(),
                                    in.text(), in.text()));

    private static final String HOST = "(?:[A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9a-fA-F:.]+\\])";
    private static final String BROKER = HOST + ":\\d{1,5}";

    private static final String ORIGIN = "https?://" + HOST + "(:\\d{1,5})?";
    private static final String WEBHOOK = ORIGIN + "([/?].*)?";
    private static final String SEARCH_ENGINE = "(open|elastic)search\\+" + ORIGIN + "(/[^?#]*)?";
    private static final String WITH_TLS = "(kafkas|(\\w+\\+)?https):.*";

    /// Throws an `IllegalArgumentException` with a message for people.
    public SinkConnection {
        boolean isKafka = address.matches("kafkas?://" + BROKER + "(?:," + BROKER + "){0,31}");
        boolean isOwn = address.equals(SinkDefinition.OWN_TOPICS);
        require(
                isKafka
                        || isOwn
                        || (address.matches(WEBHOOK + "|" + SEARCH_ENGINE) && isUrl(address)),
                "--to takes topics: for this cluster, kafka://HOST:PORT[,HOST:PORT], kafkas://... for TLS, opensearch+https://HOST:PORT, elasticsearch+https://HOST:PORT, or the URL of a webhook without a user name");
        require(
                !isOwn
                        || (saslMechanism + user + secret + authorities + certificate + key)
                                .isEmpty(),
                "a sink to topics: has the rights of its owner, and takes no credentials");
        require(
                saslMechanism.matches("|PLAIN|SCRAM-SHA-256|SCRAM-SHA-512"),
                "--sasl takes PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
        if (isKafka)
            require(
                    saslMechanism.isEmpty() == user.isEmpty() && user.isEmpty() == secret.isEmpty(),
                    "--sasl, --sasl-user and --secret-file belong together");
        else
            require(
                    saslMechanism.isEmpty() && user.isEmpty() && secret.matches("[ -~]*"),
                    "a webhook or search engine has no SASL; --secret-file has the value of its header Authorization, as one line of ASCII");
        require(
                (user + secret).chars().noneMatch(Character::isISOControl),
                "the user name and the secret must be one line each");
        require(certificate.isEmpty() == key.isEmpty(), "--tls-cert and --tls-key belong together");
        require(
                address.matches(WITH_TLS) || (authorities + certificate).isEmpty(),
                "certificates need kafkas:// or https://");
    }

    private static boolean isUrl(String text) {
        try {
            return new URI(text).getHost() != null;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }

    boolean isKafka() {
        return address.startsWith("kafka");
    }

    boolean usesTls() {
        return address.matches(WITH_TLS);
    }

    String url() {
        return address.replaceFirst("^\\w+\\+", "");
    }

    List<String> brokers() {
        return List.of(address.substring(address.indexOf("//") + 2).split(",", -1));
    }

    /// The address without its path and query.
    public static String shown(String address) {
        return address.replaceFirst("(//[^/?]*).*", "$1");
    }

    @Override
    public String toString() {
        return shown(address);
    }
}
