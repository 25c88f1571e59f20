"""A table of tides with pandas. Argument: the database's URL."""
import sys

import pandas
import sqlalchemy

engine = sqlalchemy.create_engine(sys.argv[1])
tides = pandas.DataFrame({"at": pandas.date_range("2026-01-01", periods=500, freq="h", tz="UTC"), "level": [0.5, None] * 250})
for _ in range(2):
    tides.to_sql("tides", engine, index=False, if_exists="replace", chunksize=200)
read = pandas.read_sql_table("tides", engine).sort_values("at", ignore_index=True)
pandas.testing.assert_frame_equal(read, tides, check_dtype=False)
assert pandas.read_sql("select sum(level) from tides", engine).iat[0, 0] == 125
