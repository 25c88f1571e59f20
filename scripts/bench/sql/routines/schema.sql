-- The objects of the works `plpgsql` and `trigger`.
create function collatz_steps(starts int) returns bigint language plpgsql as $$
declare
    n bigint;
    steps bigint := 0;
begin
    for start in 1..starts loop
        n := start;
        while n > 1 loop
            if n % 2 = 0 then n := n / 2; else n := 3 * n + 1; end if;
            steps := steps + 1;
        end loop;
    end loop;
    return steps;
end $$;

create function fibonacci(n int) returns bigint language plpgsql as $$
begin
    if n < 2 then return n; end if;
    return fibonacci(n - 1) + fibonacci(n - 2);
end $$;

create table documents (id int primary key, body int not null, revision int not null);
insert into documents select id, 0, 0 from generate_series(1, 100000) id;
create table revisions (document int, revision int, body int, primary key (document, revision));

create function keep_revision() returns trigger language plpgsql as $$
begin
    insert into revisions values (old.id, old.revision, old.body);
    new.revision := old.revision + 1;
    return new;
end $$;

create function sum_of_bodies(last_id int) returns bigint language plpgsql as $$
declare
    total bigint := 0;
    found_body int;
begin
    for wanted in 1..last_id loop
        select body into found_body from documents where id = wanted;
        total := total + found_body;
    end loop;
    return total;
end $$;
