package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import java.util.List;
import java.util.Map;

/// The newest rows of locked keys; absent keys have none. `skipped` are the keys that others hold.
public record LockedRows(Map<Bytes, Row> rows, List<Bytes> skipped) {}
