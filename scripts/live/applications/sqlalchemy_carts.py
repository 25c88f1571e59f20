"""SQLAlchemy's part of orms-partitioned.sh. Its keys are serial."""
import sys

from sqlalchemy import create_engine, select
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


class Base(DeclarativeBase):
    pass


class Cart(Base):
    __tablename__ = "sqlalchemy_carts"
    id: Mapped[int] = mapped_column(primary_key=True)
    owner: Mapped[str] = mapped_column(index=True)
    item: Mapped[str]
    quantity: Mapped[int] = mapped_column(default=1)


url, side = sys.argv[1:]
engine = create_engine(url)
with Session(engine) as session:
    if side == "create":
        Base.metadata.create_all(engine)
        session.add(Cart(owner="both", item="anchor"))
        session.commit()
        sys.exit()
    rope, sail, oar = (Cart(owner=side, item=item) for item in ("rope", "sail", "oar"))
    session.add_all([rope, sail, oar])
    session.commit()
    session.get(Cart, rope.id).quantity = 2
    session.delete(sail)
    shared = session.scalars(select(Cart).filter_by(owner="both")).one()
    if side == "left":
        shared.item = "chain"
    else:
        shared.quantity = 9
    session.commit()
    assert len(session.scalars(select(Cart).filter_by(owner=side)).all()) == 2
