"""A ship's stores on SQLAlchemy. Argument: the database's URL."""
import enum
import sys

import sqlalchemy as sa
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from sqlalchemy.dialects.postgresql import DOMAIN, JSONB, insert
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


class Unit(enum.Enum):
    litre = 1
    kilogram = 2


class Base(DeclarativeBase):
    pass


class Store(Base):
    __tablename__ = "stores"
    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True)
    unit: Mapped[Unit] = mapped_column(index=True)
    amount: Mapped[int] = mapped_column(DOMAIN("amount", sa.Integer(), check="VALUE >= 0"))
    notes: Mapped[dict | None] = mapped_column(JSONB)


for driver in ("psycopg2", "psycopg"):
    engine = sa.create_engine(sys.argv[1].replace("postgresql", "postgresql+" + driver))
    Base.metadata.create_all(engine)
    with Session(engine) as session, session.begin():
        session.add_all([Store(name="rice", unit=Unit.kilogram, amount=5), Store(name="water", unit=Unit.litre, amount=9)])
        more = insert(Store).values(name="rice", unit=Unit.kilogram, amount=2)
        session.execute(more.on_conflict_do_update(index_elements=["name"], set_={"amount": Store.amount + more.excluded.amount}))
        assert session.execute(sa.select(Store.name, Store.amount).order_by(Store.unit)).all() == [("water", 9), ("rice", 7)]
    with engine.connect() as connection:
        assert [found["labels"] for found in sa.inspect(connection).get_enums()] == [["litre", "kilogram"]]
        assert compare_metadata(MigrationContext.configure(connection, opts={"compare_type": False}), Base.metadata) == []
    Base.metadata.drop_all(engine)
