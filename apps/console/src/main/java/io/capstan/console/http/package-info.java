/// What all routes of the console share: JSON, refusals, static files and streams of events.
@NullMarked
package io.capstan.console.http;

import org.jspecify.annotations.NullMarked;
