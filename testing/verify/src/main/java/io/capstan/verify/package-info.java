/// Verifies real node processes under real faults, by checking what their clients saw.
///
/// - `plan`: the schedule of faults, drawn from a seed; pure.
/// - `record`: chooses the operations of clients, and counts their outcomes; pure.
/// - `judge`: the verdict on a history under the expected guarantees; pure.
/// - `report`: the HTML report of a run; pure.
/// - `live`: the only package with processes, sockets, threads and clocks.
@NullMarked
package io.capstan.verify;

import org.jspecify.annotations.NullMarked;
