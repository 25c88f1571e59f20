package io.capstan.cli.doctor;

import io.capstan.cli.secret.SecretsReport;
import io.capstan.server.port.PortFailure;
import io.capstan.server.secret.KeyFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Checks that secrets are encrypted, and that this machine's key file fits the cluster.
final class SecretChecks {
    private static final String SUBJECT = "secrets";

    private SecretChecks() {}

    /// `cluster` is empty if no node answers.
    static List<CheckResult> run(
            Optional<Path> keyFile, Path data, Optional<SecretsReport> cluster) {
        SortedSet<String> inUse = cluster.map(SecretsReport::keysInUse).orElseGet(TreeSet::new);
        List<CheckResult> findings = new ArrayList<>();
        findings.add(
                keyFile.map(file -> checkFile(file, data, inUse)).orElseGet(() -> noFile(inUse)));
        if (cluster.isEmpty() || (keyFile.isEmpty() && inUse.isEmpty())) return findings;
        for (String failure : cluster.get().failures())
            findings.add(CheckResult.fail(SUBJECT, failure, ""));
        for (String warning : cluster.get().warnings())
            findings.add(CheckResult.warn(SUBJECT, warning, ""));
        if (findings.size() == 1)
            findings.add(
                    CheckResult.pass(
                            SUBJECT, "the cluster's secrets are encrypted with its newest key"));
        cluster.get()
                .onceClear()
                .map(text -> CheckResult.warn(SUBJECT, text, SecretsReport.HOW_TO_REPLACE))
                .ifPresent(findings::add);
        return findings;
    }

    private static CheckResult noFile(SortedSet<String> inUse) {
        return inUse.isEmpty()
                ? CheckResult.warn(
                        SUBJECT,
                        "without a key file, access keys and the credentials of jobs are stored in clear text",
                        "run 'capstan secrets create-key FILE', and start all nodes with --key-file FILE")
                : CheckResult.warn(
                        SUBJECT,
                        "a node without a key file could not decrypt the cluster's secrets",
                        "name a copy of the other nodes' file with --key-file");
    }

    private static CheckResult checkFile(Path file, Path data, SortedSet<String> inUse) {
        try {
            List<String> ids = KeyFile.readOutside(file, data).ids();
            List<String> missing = inUse.stream().filter(key -> !ids.contains(key)).toList();
            return missing.isEmpty()
                    ? CheckResult.pass(
                            SUBJECT, "the newest key in " + file + " is " + ids.getLast())
                    : CheckResult.fail(
                            SUBJECT,
                            file
                                    + " lacks key "
                                    + String.join(", ", missing)
                                    + ", which the cluster uses",
                            "copy the file from a node that has it");
        } catch (PortFailure unusable) {
            return CheckResult.fail(SUBJECT, String.valueOf(unusable.getMessage()), "");
        }
    }
}
