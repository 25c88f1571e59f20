package io.capstan.acceptance.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.AbstractStringAssert;

/// Runs `capstan` commands. A `line` is split at its blanks, and each of `more` is one further
/// word.
///
/// ```java
/// node.succeeds("backup create --table orders", folder).contains("created");
/// node.as("ann").fails("table drop orders").contains("lacks the privilege");
/// ```
public interface Commands {
    Invocation command(String line, Object... more);

    /// The standard output of a command that must succeed, without the last line break.
    default String output(String line, Object... more) {
        return command(line, more).start().output();
    }

    default AbstractStringAssert<?> succeeds(String line, Object... more) {
        return command(line, more).start().succeeds();
    }

    default AbstractStringAssert<?> fails(String line, Object... more) {
        return command(line, more).start().fails();
    }

    /// Runs it as a process, as a user does. It arrives later than a command of this JVM, which can
    /// overtake the news of the last change on its way to the other nodes.
    default AbstractStringAssert<?> succeedsAsProcess(String line, Object... more) {
        return command(line, more).spawn().succeeds();
    }

    /// For a command that may end in any way.
    default AbstractStringAssert<?> prints(String line, Object... more) {
        return assertThat(command(line, more).start().result().text()).as(line);
    }

    /// Adds these words to every command.
    default Commands with(Object... words) {
        return (line, more) -> command(line, more).with(words);
    }

    default Commands as(String user) {
        return (line, more) -> command(line, more).as(user);
    }

    default Commands of(Release release) {
        return (line, more) -> command(line, more).of(release);
    }
}
