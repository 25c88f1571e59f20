-- A small schema for migration tools.
create type rig as enum ('sloop', 'yawl');
create table ships (id serial primary key, name text not null unique, rig rig default 'sloop');
create table visits (ship int references ships, arrived timestamptz default now());
create view arrivals as select name, rig from visits join ships on ships.id = ship;
create function note_visit() returns trigger language plpgsql as $$
begin
    insert into visits (ship) values (new.id);
    return null;
end $$;
create trigger arrives after insert on ships for each row execute function note_visit();
