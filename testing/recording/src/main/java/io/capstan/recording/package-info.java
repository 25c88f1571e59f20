/// What the simulator, `verify` and the console's fault lab share. It is pure, and knows neither
/// simulated nor real nodes.
///
/// - `operation`: what clients did, and the history that a checker reads.
/// - `judge`: the verdict on these operations under the guarantees of a table.
/// - `scenario`: the text format of scenarios, and the commands that use only a client.
@NullMarked
package io.capstan.recording;

import org.jspecify.annotations.NullMarked;
