#!/usr/bin/env bash
# SQLAlchemy creates, uses and reflects a schema with an enum and a domain, in which Alembic finds no difference.
# It also locks rows optimistically by their xmin.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
begin_database
"$python" "$sources/sqlalchemy_stores.py" "$url"
"$python" "$sources/sqlalchemy_versions.py" "$url"
