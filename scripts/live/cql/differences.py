"""The intended differences between Cassandra's answers and Capstan's. docs/use/cql.md lists them for users."""
import re

SERVER, PROTOCOL, READ_FAILURE, SYNTAX, INVALID = 0, 0x0A, 0x1300, 0x2000, 0x2200


def without(answer, key):
    return {name: part for name, part in answer.items() if name != key}


def explain(statement, theirs, ours):
    """Why the answers differ; None if they should not."""
    text, their_error, our_error = statement.text, theirs.get("error"), ours.get("error")
    their_message, our_message = theirs.get("message", ""), ours.get("message", "")
    if their_error == our_error == SYNTAX:
        return "a syntax error is worded differently"
    if their_error == our_error and "signatures" in our_message and their_message.split(" (")[0] == our_message.split(" (")[0]:
        return "a call that matches no signature lists them differently"
    if their_error in (READ_FAILURE, PROTOCOL) and " GROUP BY " in text and statement.page_size and our_error is None:
        return "Cassandra fails on some pages of a GROUP BY"
    if their_error == SERVER and "IndexOutOfBounds" in their_message and " IN ()" in text:
        return "Cassandra fails on a change of a list in no partition"
    if " IN (" in text and without(theirs, "routing") == without(ours, "routing"):
        return "no marker of an IN list is a routing key"
    if "LegacyTimeUUID" in str(theirs.get("columns")) and without(theirs, "columns") == without(ours, "columns"):
        return "the least or greatest timeuuid has the type timeuuid, not a custom one"
    if their_message.startswith("Multi-column slice restrictions cannot be used for filtering"):
        return "ALLOW FILTERING also works for inequalities of tuples"
    if re.search(r"(requires a .* argument, but found argument|^Column) c\d (of type frozen|cannot be used as a map)", their_message):
        return "a descending clustering column still counts as a collection"
    return None
