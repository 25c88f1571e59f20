package io.capstan.verify.tour;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.verify.live.OperationRecorder;

/// A table of the tour, with its guarantees and the operations of its clients.
record TourTable(String name, TableId id, Guarantees guarantees, OperationRecorder recorder) {}
