\set id random(1, 100000)
update documents set body = body + 1 where id = :id;
