"""The intended differences between Cassandra's answers and Capstan's. docs/use/cql.md lists them for users."""


def explain(statement, theirs, ours):
    """Why the answers differ; None if they should not."""
    if theirs.get("error") == ours.get("error") == 0x2000:
        return "syntax errors are worded differently"
    return None
