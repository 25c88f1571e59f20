"""A fleet on asyncpg. Argument: the database's URL."""
import asyncio
import ipaddress
import sys

import asyncpg


async def main() -> None:
    async with asyncpg.create_pool(sys.argv[1], min_size=2) as pool, pool.acquire() as listener:
        await pool.execute("""
            create type rig as enum ('sloop', 'yawl');
            create type place as (north float8, east float8);
            create table ships (name text primary key, rigs rig[], place place, radio inet, crew int4range)""")
        ship = ("Tern", ["yawl"], (54.5, 10.25), ipaddress.ip_address("10.0.0.7"), asyncpg.Range(2, 5))
        await pool.copy_records_to_table("ships", records=[ship])
        row = await pool.fetchrow("select * from ships where $1 = any (rigs)", "yawl")
        assert (*row[:2], tuple(row["place"]), *row[3:]) == ship, row
        heard = asyncio.Queue()
        await listener.add_listener("fleet", lambda *arguments: heard.put_nowait(arguments[-1]))
        await pool.execute("select pg_notify('fleet', name) from ships")
        assert await asyncio.wait_for(heard.get(), 30) == "Tern"
        await listener.reset()


asyncio.run(main())
