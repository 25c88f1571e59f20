/// Tests of the web console on a running cluster, over HTTP and in Chromium.
@NullMarked
package io.capstan.cli.console;

import org.jspecify.annotations.NullMarked;
