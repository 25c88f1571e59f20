package io.capstan.transfer.postgres;

/// Makes sure that large objects stay behind only if the user knows it. A migration cannot move
/// them: PostgreSQL does not publish their changes, and no [WriteFence] can stop their writers.
record SourceLargeObjects(Session source, Skips skips) {
    /// For `--skip`.
    static final String NAME = "pg_largeobject";

    private static final String COPY =
            "copy them before the applications start on Capstan: pg_dump --data-only --blobs --no-comments --exclude-schema='*' FROM_URL | psql -1 -v ON_ERROR_STOP=1 TO_URL";

    private static final String PROBLEM =
            "the source has large objects, whose changes PostgreSQL does not publish; add "
                    + Skips.option(NAME)
                    + ", stop the applications for the switch, and then "
                    + COPY;

    void report(Report report) {
        if (!exist()) return;
        if (skips.contains(NAME))
            report.note("large objects stay behind; after the switch, " + COPY);
        else report.problem(PROBLEM);
    }

    /// The first one may be newer than the report.
    void requireSkipped() {
        if (!skips.contains(NAME) && exist()) throw new MigrationFailure(PROBLEM);
    }

    void remind(Progress progress) {
        if (exist()) progress.say("left to you: the large objects have not moved; " + COPY);
    }

    private boolean exist() {
        return source.holds("EXISTS (SELECT FROM pg_largeobject_metadata)");
    }
}
