package io.capstan.server.job;

import io.capstan.core.catalog.StandingJob;
import io.capstan.core.secret.SecretHolder;
import io.capstan.core.secret.StoredSecret;
import io.capstan.serving.job.StoredJobs;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Lets the credentials of jobs be sealed with a new key.
record JobSecrets(StoredJobs stored, Supplier<List<StandingJob>> known) implements SecretHolder {
    @Override
    public SortedMap<String, StoredSecret> secrets() {
        SortedMap<String, StoredSecret> secrets = new TreeMap<>();
        for (StandingJob job : known.get())
            if (!job.secret().isEmpty())
                secrets.put(job.secretName(), StoredSecret.decode(job.secret()));
        return secrets;
    }

    @Override
    public void replace(String name, StoredSecret expected, StoredSecret replacement) {
        for (StandingJob job : stored.all())
            if (job.secretName().equals(name) && job.secret().equals(expected.encode()))
                stored.replace(job, job.withDefinition(job.definition(), replacement.encode()));
    }
}
