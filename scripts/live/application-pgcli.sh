#!/usr/bin/env bash
# pgcli runs statements and describes a table, and its completion finds tables, functions and types.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
begin_database
export XDG_CONFIG_HOME=$work
run_sql -c "create type rig as enum ('yawl'); create table ships (id int primary key, rig rig, tender int references ships)" \
    -c "create function knots(miles int) returns int return miles"
"$python" - "$url" <<'END'
import sys
from pgcli.main import PGCli
from pgcli.pgcompleter import PGCompleter
from pgcli.completion_refresher import CompletionRefresher
from prompt_toolkit.document import Document

shell = PGCli()
shell.connect_uri(sys.argv[1])
completer = PGCompleter(pgspecial=shell.pgspecial)
for refresh in CompletionRefresher.refreshers.values():
    refresh(completer, shell.pgexecute)
for typed, wanted in ("select * from shi", "ships"), ("select kno", "knots("), ("select 1::ri", "rig"):
    assert any(found.text.startswith(wanted) for found in completer.get_completions(Document(typed), None)), typed
for command, wanted in (r"\d ships", "ships_tender_fkey"), (r"\df", "knots"), (r"\dT", "rig"), ("select knots(41) + 1", "42"):
    assert wanted in "\n".join(shell._evaluate_command(command)[0]), command
END
