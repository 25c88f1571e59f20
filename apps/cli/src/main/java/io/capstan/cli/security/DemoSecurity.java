package io.capstan.cli.security;

import io.capstan.cli.common.PasswordInput;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.Certificates;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleNames;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.security.CertificateAuthority;
import io.capstan.server.security.CertifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The certificates and the administrator of `capstan demo --secure`. A kept folder keeps its
/// authority and the password.
public record DemoSecurity(Path folder) {
    private static final String USER = "capstan";
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /// Creates the files that are missing.
    public static DemoSecurity in(Path folder) {
        var demo = new DemoSecurity(folder.toAbsolutePath());
        try {
            if (!Files.exists(demo.passwordFile())) demo.createFiles();
            return demo;
        } catch (GeneralSecurityException | IOException e) {
            throw new CredentialsException(
                    "cannot create certificates in "
                            + folder
                            + ": "
                            + IoErrorText.of(e)
                            + "; choose another folder with --keep",
                    e);
        }
    }

    private void createFiles() throws GeneralSecurityException, IOException {
        // Fails if the folder exists: it might hold the authority of a real cluster.
        Files.createDirectories(folder.resolveSibling(""));
        Files.createDirectory(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Instant expiry = Instant.now().plus(VALIDITY);
        CertifiedKey key = CertificateAuthority.create(expiry);
        key.write(CertificateFiles.ofAuthority(folder));
        var authority = new CertificateAuthority(key);
        authority
                .issue(Certificates.NODE_NAME, List.of("127.0.0.1", "localhost"), expiry)
                .write(CertificateFiles.ofNode(folder));
        authority
                .issue(RoleNames.ROOT, List.of(), expiry)
                .write(CertificateFiles.ofUser(folder, RoleNames.ROOT));
        Files.writeString(passwordFile(), UUID.randomUUID() + "\n");
    }

    public Credentials root() {
        return Credentials.ofCertificate(folder, RoleNames.ROOT);
    }

    /// Browsers and psql need a user with a password.
    public void createUser(CapstanClient root) {
        if (root.roles().find(USER).isPresent()) return;
        PasswordVerifier verifier =
                Passwords.verifier(PasswordInput.given(passwordFile(), "").orElseThrow());
        root.changeRoles(
                List.of(
                        new RoleChange.Create(USER, true),
                        new RoleChange.SetPassword(USER, Optional.of(verifier)),
                        new RoleChange.AddGrant(USER, Grant.EVERYTHING)));
    }

    /// What a shell needs before the demo's examples work.
    public List<String> shellLines() {
        return List.of(
                "export CAPSTAN_CERTS=" + quoted(folder) + " PGSSLMODE=verify-full",
                "export PGSSLROOTCERT=\"$CAPSTAN_CERTS/ca.crt\" PGPASSWORD=$(cat"
                        + " \"$CAPSTAN_CERTS/password\")",
                "export CAPSTAN_PASSWORD=$PGPASSWORD   # of the user "
                        + USER
                        + ", also for the console");
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }

    private Path passwordFile() {
        return folder.resolve("password");
    }
}
