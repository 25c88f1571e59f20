"""Runs a stream of statements, and records its answers or compares them with those recorded.

compare.py record|compare ADDRESS ANSWERS SEED|FILE [COUNT]

A file has one statement on a line. Columns, types, rows, bind markers, error codes and messages must be equal, except as
differences.py lists. If TRANSCRIPTS names a folder, a comparison also writes there what CassandraTranscriptTest replays.
"""
import collections
import gzip
import json
import os
import sys
import time

import differences
from native import UNSET, Connection
from statements import Statement, generate

SHOWN = int(os.environ.get("SHOWN", 40))


def read(source, count):
    if source.isdigit():
        return generate(int(source), count)
    with open(source) as lines:
        return [Statement(line.strip()) for line in lines if line.strip() and not line.startswith("--")]


def answers(address, stream, waits_for_indexes):
    connection = Connection(address)
    for number, statement in enumerate(stream):
        answer = connection.run(*statement, timestamp=1000 + 10 * number)
        if waits_for_indexes and " INDEX " in statement.text and statement.text.startswith("CREATE") and "error" not in answer:
            time.sleep(1)
        yield answer


def first_difference(theirs, ours):
    if isinstance(theirs, dict) and theirs.keys() == ours.keys():
        theirs, ours = ([answer[key] for key in sorted(answer)] for answer in (theirs, ours))
    if isinstance(theirs, list) and isinstance(ours, list) and len(theirs) == len(ours):
        return next(first_difference(one, other) for one, other in zip(theirs, ours) if one != other)
    if isinstance(theirs, str) and isinstance(ours, str):
        start = max(0, len(os.path.commonprefix([theirs, ours])) - 80)
        return repr(theirs[start:]), repr(ours[start:])
    if isinstance(theirs, list) and isinstance(ours, list):
        return f"{len(theirs)} rows: {theirs}", f"{len(ours)} rows: {ours}"
    return repr(theirs), repr(ours)


def compare(stream, expected, actual, is_generated):
    wordings = {differences.wording(answer["message"]) for answer in expected if "error" in answer} if is_generated else None
    tally = collections.Counter()
    for number, (statement, theirs, ours) in enumerate(zip(stream, expected, actual, strict=True)):
        reason = ("same error" if "error" in ours else "same result") if theirs == ours else differences.explain(statement, theirs, ours, wordings)
        tally[reason or "UNEXPLAINED"] += 1
        if not reason and tally["UNEXPLAINED"] <= SHOWN:
            print(f"{number}: {statement}")
            print("    Cassandra {!s:.300}\n    Capstan   {!s:.300}".format(*first_difference(theirs, ours)))
    for reason, count in tally.most_common():
        print(f"{count:6}  {reason}")
    return tally["UNEXPLAINED"] == 0


def transcript_line(statement, theirs, ours):
    """A value is a string of bytes, null, or false if it is unset. Of an intended difference, only Capstan's code counts."""
    line = {"cql": statement.text, "answer": theirs}
    if statement.values is not None:
        line["values"] = [False if data is UNSET else None if data is None else data.decode("latin-1") for data in statement.values]
    if statement.page_size:
        line["page"] = statement.page_size
    if theirs != ours:
        line["instead"] = {key: ours[key] for key in ("error", "kind") if key in ours}
    return json.dumps(line, separators=(",", ":")) + "\n"


def write_transcript(folder, lines, is_generated):
    text = "".join(lines).encode()
    with open(os.path.join(folder, "generated.jsonl.gz" if is_generated else "cases.jsonl"), "wb") as file:
        file.write(gzip.compress(text, mtime=0) if is_generated else text)


def main(mode, address, path, source, count="20000"):
    stream = read(source, int(count))
    if mode == "record":
        recorded = list(answers(address, stream, True))
        with gzip.open(path, "wt") as file:
            json.dump(recorded, file)
        return
    with gzip.open(path, "rt") as file:
        expected, actual = json.load(file), list(answers(address, stream, False))
    if not compare(stream, expected, actual, source.isdigit()):
        sys.exit(1)
    if "TRANSCRIPTS" in os.environ:
        write_transcript(os.environ["TRANSCRIPTS"], map(transcript_line, stream, expected, actual), source.isdigit())


if __name__ == "__main__":
    main(*sys.argv[1:])
