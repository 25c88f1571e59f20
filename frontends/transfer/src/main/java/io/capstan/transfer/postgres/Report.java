package io.capstan.transfer.postgres;

/// What would not work in a migration, and what will differ afterwards. Prints each finding at
/// once.
final class Report {
    private final Progress progress;
    private int problems;

    Report(Progress progress) {
        this.progress = progress;
    }

    /// Something that forbids the migration.
    void problem(String text) {
        problems++;
        progress.say("problem: " + text);
    }

    void skippableProblem(String text, String name) {
        problem(text + ", or leave it behind with " + Skips.option(name));
    }

    void staysBehind(String object) {
        note(object + " stays behind");
    }

    void note(String text) {
        progress.say("note: " + text);
    }

    void requireNoProblems() {
        if (problems > 0)
            throw new MigrationFailure(
                    "found " + SqlText.count(problems, "problem") + "; nothing was changed");
    }
}
