-- loop of about 3 million rounds
select collatz_steps(30000);

-- calls of a recursive function, about 600,000
select fibonacci(27);

-- statements in a loop, 5,000 reads by key
select sum_of_bodies(5000) >= 0;
