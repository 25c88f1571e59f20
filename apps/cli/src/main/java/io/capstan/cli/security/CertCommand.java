package io.capstan.cli.security;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.LoginOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.Certificates;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.core.access.RoleNames;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.security.CertificateAuthority;
import io.capstan.server.security.CertifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan cert`: creates and checks the files that TLS needs.
@Command(
        name = "cert",
        description = "Creates and shows the certificates of a secure cluster.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class CertCommand {
    private static final int MAX_DAYS = 36_500;
    private static final String DAYS = "How long it is valid (default: ${DEFAULT-VALUE}).";

    /// The option that all subcommands have.
    static final class FolderOption {
        @Option(
                names = "--certs",
                paramLabel = "DIR",
                description = "The folder of certificates (default: CAPSTAN_CERTS, else certs).")
        Path path = Path.of(LoginOptions.variable(LoginOptions.CERTS_VARIABLE).orElse("certs"));
    }

    /// The options of a certificate that the authority signs.
    static final class IssueOptions {
        @Mixin FolderOption authority = new FolderOption();

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description = "Write the files and a copy of ca.crt there, for another machine.")
        @Nullable Path out;

        @Option(names = "--days", paramLabel = "N", description = DAYS)
        int days = 365;

        @Option(names = "--overwrite", description = "Renew: replace the existing files.")
        boolean overwrite;

        Path target() {
            return out == null ? authority.path : out;
        }
    }

    private final Terminal terminal;

    public CertCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Command(
            name = "create-ca",
            description = "Creates the cluster's certificate authority.",
            mixinStandardHelpOptions = true)
    int createAuthority(
            @Mixin FolderOption folder,
            @Option(names = "--days", paramLabel = "N", defaultValue = "3650", description = DAYS)
                    int days)
            throws GeneralSecurityException {
        CertificateFiles files = CertificateFiles.ofAuthority(folder.path);
        requireAbsent(files, "create a new authority in another folder");
        try {
            return write(CertificateAuthority.create(expiry(days)), files);
        } catch (IOException e) {
            throw notWritable(folder.path, e);
        }
    }

    @Command(
            name = "create-node",
            description = "Creates a node's certificate.",
            mixinStandardHelpOptions = true)
    int createNode(
            @Mixin IssueOptions options,
            @Parameters(
                            arity = "1..*",
                            paramLabel = "HOST",
                            description =
                                    "All names and IP addresses at which the node is reached.")
                    List<String> hosts)
            throws GeneralSecurityException {
        return issue(
                Certificates.NODE_NAME, hosts, CertificateFiles.ofNode(options.target()), options);
    }

    @Command(
            name = "create-client",
            description = "Creates a user's certificate.",
            mixinStandardHelpOptions = true)
    int createClient(
            @Mixin IssueOptions options,
            @Parameters(paramLabel = "USER", description = "The user; root may do everything.")
                    String user)
            throws GeneralSecurityException {
        RoleNames.problem(user)
                .ifPresent(why -> {
                    throw new CredentialsException(why);
                });
        return issue(user, List.of(), CertificateFiles.ofUser(options.target(), user), options);
    }

    @Command(
            name = "show",
            description =
                    "Lists and checks the certificates of a folder; exits with 1 if one is"
                            + " unusable.",
            mixinStandardHelpOptions = true)
    int show(@Mixin FolderOption folder) {
        return new CertificateListing(folder.path).print(terminal);
    }

    private int issue(String name, List<String> hosts, CertificateFiles files, IssueOptions options)
            throws GeneralSecurityException {
        if (!options.overwrite)
            requireAbsent(files, "renew it with --overwrite, or name another folder with --out");
        CertificateFiles authority = CertificateFiles.ofAuthority(options.authority.path);
        CertifiedKey signer = CertifiedKey.read(authority);
        Optional<String> problem = Certificates.validityProblem(signer.certificate());
        if (problem.isPresent())
            throw new CredentialsException(
                    authority.certificate() + " " + problem.get() + "; create a new authority");
        CertificateFiles copy = CertificateFiles.ofAuthority(options.target());
        boolean hasCopy = Files.exists(copy.certificate());
        if (hasCopy && !copy.readCertificates().contains(signer.certificate()))
            throw new CredentialsException(
                    copy.certificate()
                            + " is of another authority; append "
                            + authority.certificate()
                            + " to it first");
        try {
            CertifiedKey issued =
                    new CertificateAuthority(signer).issue(name, hosts, expiry(options.days));
            Files.createDirectories(options.target());
            if (!hasCopy) Files.copy(authority.certificate(), copy.certificate());
            return write(issued, files);
        } catch (IOException e) {
            throw notWritable(options.target(), e);
        }
    }

    private int write(CertifiedKey created, CertificateFiles files)
            throws GeneralSecurityException, IOException {
        created.write(files);
        terminal.out()
                .println(
                        "created "
                                + files.certificate()
                                + " and "
                                + files.key()
                                + ", valid until "
                                + Certificates.expiry(created.certificate()));
        return ExitCode.OK;
    }

    private static void requireAbsent(CertificateFiles files, String remedy) {
        for (Path file : List.of(files.certificate(), files.key()))
            if (Files.exists(file))
                throw new CredentialsException(file + " exists already; " + remedy);
    }

    private static Instant expiry(int days) {
        if (days < 1 || days > MAX_DAYS)
            throw new CredentialsException("--days takes 1 to " + MAX_DAYS + ", not " + days);
        return Instant.now().plus(Duration.ofDays(days));
    }

    private static CredentialsException notWritable(Path folder, IOException cause) {
        return new CredentialsException(
                "cannot write to "
                        + folder
                        + ": "
                        + IoErrorText.of(cause)
                        + "; choose another folder",
                cause);
    }
}
