package io.capstan.cli.migrate;

import io.capstan.cli.common.LoginOptions;
import io.capstan.cli.common.PasswordInput;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.etcd.message.Auth;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// How to reach the etcd that is copied.
final class SourceOptions {
    private static final String PASSWORD_VARIABLE = "ETCDCTL_PASSWORD";

    @Option(
            names = "--from",
            required = true,
            split = ",",
            paramLabel = "URL",
            description = "The members of etcd, such as http://127.0.0.1:2379.")
    private List<String> addresses = List.of();

    @Option(
            names = "--from-user",
            paramLabel = "NAME",
            description =
                    "A user of etcd who may read all keys; the password is in "
                            + PASSWORD_VARIABLE
                            + ".")
    private @Nullable String user;

    @Mixin private SourceTlsOptions tls = new SourceTlsOptions();

    JsonEndpoint open() {
        Optional<Auth.Credentials> login =
                Optional.ofNullable(user)
                        .map(name ->
                                new Auth.Credentials(
                                        name, password(PASSWORD_VARIABLE, name + " in etcd")));
        return new JsonEndpoint(
                HttpClient.newBuilder().sslContext(tls.context()),
                urls(addresses, tls.areGiven()),
                login);
    }

    static String password(String variable, String owner) {
        return LoginOptions.variable(variable)
                .or(() -> PasswordInput.prompt("Password of " + owner))
                .orElseThrow(() ->
                        new CredentialsException("--from-user needs a password; set " + variable));
    }

    /// Throws `IllegalArgumentException`.
    static List<URI> urls(List<String> addresses, boolean isEncrypted) {
        List<URI> urls =
                addresses.stream()
                        .map(each ->
                                URI.create(
                                        each.contains("://")
                                                ? each
                                                : (isEncrypted ? "https://" : "http://") + each))
                        .toList();
        for (URI url : urls)
            if (url.getHost() == null || !List.of("http", "https").contains(url.getScheme()))
                throw new IllegalArgumentException(
                        "'" + url + "' is no address; write it as http://HOST:PORT");
        return urls;
    }
}
