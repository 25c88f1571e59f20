/// The clients of the fault lab, the verdicts on what they saw, and the scenario that replays it.
@NullMarked
package io.capstan.console.lab;

import org.jspecify.annotations.NullMarked;
