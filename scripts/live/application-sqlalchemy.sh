#!/usr/bin/env bash
# SQLAlchemy creates, uses and reflects a schema with an enum and a domain, in which Alembic finds no difference.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
begin_database
"$python" "$sources/sqlalchemy_stores.py" "$url"
