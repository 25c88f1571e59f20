"""Optimistic locking by xmin, on rows with an hstore. Argument: the database's URL."""
import sys

from sqlalchemy import Column, FetchedValue, Integer, create_engine, inspect, select, text
from sqlalchemy.dialects.postgresql import HSTORE
from sqlalchemy.orm import DeclarativeBase, Session, mapped_column
from sqlalchemy.orm.exc import StaleDataError


class Base(DeclarativeBase):
    pass


class Locker(Base):
    __tablename__ = "lockers"
    id = mapped_column(Integer, primary_key=True)
    gear = mapped_column(HSTORE)
    xmin = Column(system=True, server_default=FetchedValue())
    __mapper_args__ = {"version_id_col": xmin, "version_id_generator": False}


for driver in ("psycopg2", "psycopg"):
    url = sys.argv[1].replace("postgresql:", f"postgresql+{driver}:")
    with create_engine(url).begin() as connection:
        connection.execute(text("create extension if not exists hstore"))
    engine = create_engine(url)  # Drivers look for hstore when they first connect.
    Base.metadata.create_all(engine)
    assert [str(column["type"]) for column in inspect(engine).get_columns("lockers")] == ["INTEGER", "HSTORE"]
    with Session(engine) as first, Session(engine) as second:
        first.add(Locker(id=1, gear={"oars": "2"}))
        first.commit()
        mine, theirs = first.get(Locker, 1), second.get(Locker, 1)
        mine.gear = {"oars": "4", "flag": None}
        first.commit()
        theirs.gear = {}
        try:
            second.commit()
            sys.exit(f"{driver}: a stale row was written")
        except StaleDataError:
            second.rollback()
        assert second.scalar(select(Locker.gear).where(Locker.gear["oars"] == "4")) == {"oars": "4", "flag": None}
    Base.metadata.drop_all(engine)
