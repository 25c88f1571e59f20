-- A transaction like pgbench's tpcb-like. Its history row names the run and the client, so that commits can be counted.
\set account random(1, 100000)
\set teller random(1, 10)
\set amount random(-999, 999)
begin;
update pgbench_accounts set abalance = abalance + :amount where aid = :account;
update pgbench_tellers set tbalance = tbalance + :amount where tid = :teller;
update pgbench_branches set bbalance = bbalance + :amount where bid = 1;
insert into pgbench_history (aid, delta, filler) values (:account, :amount, :run || '/' || :client_id);
commit;
