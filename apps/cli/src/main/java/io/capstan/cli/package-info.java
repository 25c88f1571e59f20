/// The `capstan` command: [Capstan] registers the subcommands. Each has a package of its own, and
/// all of them share `common`.
///
/// A subcommand leaves parsing to picocli and database logic to the modules below. It ends with one
/// of the exit codes, and prints through a terminal object, so that tests can read its output.
/// Users never see a stack trace or a class name.
@NullMarked
package io.capstan.cli;

import org.jspecify.annotations.NullMarked;
