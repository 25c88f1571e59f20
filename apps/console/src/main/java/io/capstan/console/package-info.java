/// The web console that every node serves on its admin port. Start with `Routes`, which lists the
/// routes. The pages are ES modules in the resource folder `web`. See `docs/operate/console.md`.
@NullMarked
package io.capstan.console;

import org.jspecify.annotations.NullMarked;
