create table owner (id int primary key, region int not null, name text not null);
create table entry (id int primary key, owner_id int not null, amount int not null, note text not null);
