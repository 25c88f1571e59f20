-- Columns of the remaining built-in types, with defaults and constraints that name them.
CREATE TABLE readings (
    flags bit(4) DEFAULT B'0101',
    more varbit,
    host inet PRIMARY KEY CHECK (host << '10.0.0.0/8'),
    net cidr DEFAULT '10.1/16',
    card macaddr,
    opens timetz(0) DEFAULT '09:00+01',
    during tstzrange,
    sizes int4multirange DEFAULT '{[1,3)}',
    path jsonpath
);
INSERT INTO readings (more, host, card, during, path) VALUES ('101', '10.0.0.1', '08:00:2b:01:02:03', '[2026-01-01 00:00+00,)', '$.a[*] ? (@ > 1)');
CREATE VIEW open_readings AS SELECT host(host), flags & B'0011' AS low, jsonb_path_exists('{}', path) FROM readings WHERE during @> now();
