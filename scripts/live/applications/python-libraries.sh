# Sourced by the scripts of small Python programs, which share one installation. Sets `python`.
from_conda python=3.13 asyncpg psycopg psycopg2 django=6.0.3 pgcli sqlalchemy alembic pandas
python=$installed/bin/python
