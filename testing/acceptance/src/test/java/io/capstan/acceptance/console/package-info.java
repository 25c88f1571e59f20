/// Tests of the web console on a running cluster, over HTTP and in Chromium.
@NullMarked
package io.capstan.acceptance.console;

import org.jspecify.annotations.NullMarked;
