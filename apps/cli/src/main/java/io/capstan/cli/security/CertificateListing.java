package io.capstan.cli.security;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.Certificates;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.client.net.security.TlsContext;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Shows the certificates of a folder, and checks them as nodes and clients do.
final class CertificateListing {
    private static final Pattern USER_FILE = Pattern.compile("client\\.(.+)\\.crt");

    private final Path folder;
    private final TextTable table = new TextTable("file", "name", "valid until", "state", "hosts");
    private final List<String> problems = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    CertificateListing(Path folder) {
        this.folder = folder;
    }

    /// Returns the exit code.
    int print(Terminal terminal) {
        CertificateFiles authority = CertificateFiles.ofAuthority(folder);
        for (X509Certificate each : authority.readCertificates()) {
            add(authority, each, each);
            authority.expiryWarning(each).ifPresent(warnings::add);
        }
        for (CertificateFiles files : issued()) {
            try {
                TlsContext loaded = new TlsContext(folder, Optional.of(files));
                add(files, loaded.certificate(), loaded.firstToExpire());
                warnings.addAll(loaded.warnings());
            } catch (CredentialsException e) {
                table.row(files.certificate().toString(), "", "", "unusable", "");
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        table.lines().forEach(terminal.out()::println);
        warnings.forEach(terminal.out()::println);
        problems.forEach(terminal.out()::println);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<CertificateFiles> issued() {
        try (Stream<Path> files = Files.list(folder)) {
            Stream<CertificateFiles> users =
                    files.sorted()
                            .map(file -> USER_FILE.matcher(String.valueOf(file.getFileName())))
                            .filter(Matcher::matches)
                            .map(name -> CertificateFiles.ofUser(folder, name.group(1)));
            return Stream.concat(Stream.of(CertificateFiles.ofNode(folder)), users)
                    .filter(each -> Files.exists(each.certificate()))
                    .toList();
        } catch (IOException e) {
            throw new CredentialsException(folder + " cannot be listed: " + IoErrorText.of(e), e);
        }
    }

    /// `firstToExpire`: the certificate of the chain that limits its validity.
    private void add(
            CertificateFiles files, X509Certificate holder, X509Certificate firstToExpire) {
        Optional<String> problem = Certificates.validityProblem(firstToExpire);
        problem.ifPresent(why -> problems.add(files.certificate() + " " + why));
        table.row(
                files.certificate().toString(),
                Certificates.commonName(holder),
                Certificates.expiry(firstToExpire).toString(),
                problem.isPresent()
                        ? "unusable"
                        : Certificates.expiresSoon(firstToExpire) ? "expires soon" : "ok",
                String.join(" ", Certificates.hosts(holder)));
    }
}
