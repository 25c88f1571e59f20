package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import java.util.List;

/// Rows of a scan, and where the next page starts; `more` is empty at the end.
public record ScanPage(List<Row> rows, Bytes more) {}
